internal import MetricsModel

/// A column of floats, stored in pairs: one byte with the kinds of both values, then the bytes of each value.
///
/// An integer is stored as its difference from the previous integer; for the buckets of a histogram, this difference is
/// small. Any other value is stored as its bit pattern without the low-order zero bytes.
///
/// A kind is a four-bit number that says how a value is stored: 0 … 7 means a difference of that many bytes, and 8 … 15
/// means a bit pattern of `kind - 7` bytes.
struct ValueBytes {
    /// The buffer; only the first `size` bytes are valid.
    private var bytes: [UInt8] = []
    private(set) var size = 0
    private var previous: Int64 = 0
    /// The offset of the kinds byte of an incomplete pair, which the next value completes; nil if all pairs are
    /// complete.
    private var openKinds: Int?

    @inline(__always)
    mutating func add(_ values: some Collection<Double>) {
        // Each value needs room for nine bytes: a kinds byte and eight value bytes. All eight are always written, even
        // if fewer are kept.
        while bytes.count - size < 9 * values.count { makeRoom() }
        var (position, openKinds, previous) = (size, openKinds, previous)
        bytes.withUnsafeMutableBytes { bytes in
            for value in values {
                let (kind, content, count) = Self.encode(value, &previous)
                if let place = openKinds {
                    bytes[place] |= kind &<< 4
                    openKinds = nil
                } else {
                    bytes[position] = kind
                    openKinds = position
                    position &+= 1
                }
                bytes.storeBytes(of: content.littleEndian, toByteOffset: position, as: UInt64.self)
                position &+= count
            }
        }
        (size, self.openKinds, self.previous) = (position, openKinds, previous)
    }

    /// - Returns: The four-bit `kind` of the value, and its encoded `content`, of which the lowest `count` bytes are
    ///   stored.
    @inline(__always)
    private static func encode(
        _ value: Double,
        _ previous: inout Int64
    ) -> (kind: UInt8, content: UInt64, count: Int) {
        guard let integer = Int64(storable: value) else {
            let unused = value.bitPattern.trailingZeroBitCount &>> 3
            let content = value.bitPattern &>> UInt64(unused &* 8)
            return (UInt8(truncatingIfNeeded: 15 &- unused), content, 8 &- unused)
        }
        let content = ZigZag.encode(integer &- previous)
        let count = (71 &- content.leadingZeroBitCount) &>> 3
        previous = integer
        return (UInt8(truncatingIfNeeded: count), content, count)
    }

    /// Appends the encoded column to `record`, and starts a new, empty column.
    mutating func finish(into record: inout [UInt8]) {
        record.append(contentsOf: bytes[..<size])
        reset()
    }

    mutating func reset() {
        size = 0
        previous = 0
        openKinds = nil
    }

    private mutating func makeRoom() {
        bytes.append(contentsOf: repeatElement(0, count: max(bytes.count, 4096)))
    }
}

extension RecordScanner {
    /// Reads `count` floats that ``ValueBytes`` has written.
    mutating func floats(_ count: Int, into values: inout [Double]) throws(LogRecordError) {
        var previous: Int64 = 0
        var kinds: UInt8 = 0
        for index in 0..<count {
            kinds = index & 1 == 0 ? try byte() : kinds &>> 4
            let kind = Int(kinds & 0x0f)
            guard kind > 7 else {
                previous &+= ZigZag.decode(try lowBytes(kind))
                values.append(Double(previous))
                continue
            }
            let bits = try lowBytes(kind &- 7)
            values.append(Double(bitPattern: bits &<< UInt64((15 &- kind) &* 8)))
        }
    }

    /// Reads a little-endian integer of 0 … 8 bytes.
    @inline(__always)
    private mutating func lowBytes(_ count: Int) throws(LogRecordError) -> UInt64 {
        if remaining >= 8 {
            let word = rest.loadUnaligned(as: UInt64.self)
            offset &+= count
            return count == 8
                ? UInt64(littleEndian: word)
                : UInt64(littleEndian: word) & (1 &<< UInt64(count &* 8) &- 1)
        }
        var number: UInt64 = 0
        for (index, byte) in try take(count).enumerated() {
            number |= UInt64(byte) &<< UInt64(index &* 8)
        }
        return number
    }
}

extension Int64 {
    /// Converts a whole number whose magnitude is below 2⁵³; nil for other values and for −0.
    ///
    /// The difference between two such numbers fits into seven bytes.
    @inline(__always)
    fileprivate init?(storable value: Double) {
        guard value.magnitude < 0x1p53 else { return nil }
        let integer = Int64(value)
        guard Double(integer).bitPattern == value.bitPattern else { return nil }
        self = integer
    }
}
