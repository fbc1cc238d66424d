internal import MetricsModel

extension [String] {
    /// The strings in the order of their bytes.
    public func sortedByBytes() -> [String] {
        // Comparing two `String` values takes ten times as long as comparing copied bytes. So a prefix of each string
        // is copied into one array, and the sort compares these prefixes. The first 16 bytes of each prefix are also
        // held as integers.
        var bytes: [UInt8] = []
        var keys: [ByteKey] = []
        bytes.reserveCapacity(reduce(0) { $0 + Swift.min($1.utf8.count, ByteKey.size) })
        keys.reserveCapacity(count)
        for (index, var string) in enumerated() {
            let start = bytes.count
            string.withUTF8 { bytes += UnsafeBufferPointer(rebasing: $0.prefix(ByteKey.size)) }
            keys.append(ByteKey(bytes[start...], index: index))
        }
        return bytes.withUnsafeBufferPointer { bytes in
            keys.sort {
                $0.precedes($1, in: bytes)
                    ?? (ByteString(self[$0.index]) < ByteString(self[$1.index]))
            }
            return keys.map { self[$0.index] }
        }
    }

    /// About how many bytes the strings take during ``sortedByBytes()``.
    package var sizeWhileSorted: Int { reduce(0) { $0 + $1.sizeWhileSorted } }
}

extension String {
    var sizeWhileSorted: Int { 112 + utf8.count + Swift.min(utf8.count, ByteKey.size) }
}

/// A sort key that represents the prefix of a string.
private struct ByteKey {
    /// The maximum length of the prefix, in bytes.
    static let size = 96

    let index: Int
    private let start: Int
    private let end: Int
    /// The first 16 bytes of the string as two big-endian integers; a shorter string is padded with zeros.
    private var prefix: (UInt64, UInt64) = (0, 0)

    init(_ bytes: ArraySlice<UInt8>, index: Int) {
        self.index = index
        start = bytes.startIndex
        end = bytes.endIndex
        for (place, byte) in bytes.prefix(16).enumerated() {
            if place < 8 {
                prefix.0 |= UInt64(byte) << UInt64(56 - 8 * place)
            } else {
                prefix.1 |= UInt64(byte) << UInt64(120 - 8 * place)
            }
        }
    }

    /// Whether this prefix sorts before `other`; nil if they are equal, so that the whole strings must be compared.
    @inline(__always)
    func precedes(_ other: ByteKey, in bytes: UnsafeBufferPointer<UInt8>) -> Bool? {
        if prefix.0 != other.prefix.0 { return prefix.0 < other.prefix.0 }
        if prefix.1 != other.prefix.1 { return prefix.1 < other.prefix.1 }
        let order = compareBytes(
            UnsafeBufferPointer(rebasing: bytes[start..<end]),
            UnsafeBufferPointer(rebasing: bytes[other.start..<other.end])
        )
        return order == 0 ? nil : order < 0
    }
}
