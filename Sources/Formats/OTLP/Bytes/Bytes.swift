internal import CHashing
internal import Glibc
internal import MetricsModel

/// Borrowed bytes that point into the request, a ``TextArena`` or a string literal.
///
/// They are valid only as long as that storage exists.
typealias Bytes = UnsafeBufferPointer<UInt8>

extension Bytes {
    /// The maximum number of bytes of client input that an error message quotes.
    private static var maximumQuotedSize: Int { 100 }

    static var empty: Bytes { Bytes(start: nil, count: 0) }

    @inline(__always)
    init(_ literal: StaticString) {
        self.init(start: literal.utf8Start, count: literal.utf8CodeUnitCount)
    }

    /// The text, with replacement characters for bytes that are not UTF-8.
    var string: String { String(decoding: self, as: UTF8.self) }

    /// The beginning of the text in quotes, for a message.
    var quoted: String {
        let start = String(decoding: prefix(Self.maximumQuotedSize), as: UTF8.self)
        return (count > Self.maximumQuotedSize ? start + "…" : start).jsonQuoted()
    }

    @inline(__always)
    func equals(_ other: Bytes) -> Bool {
        guard count == other.count else { return false }
        guard let left = baseAddress, let right = other.baseAddress else { return true }
        return memcmp(left, right, count) == 0
    }

    @inline(__always)
    func equals(_ literal: StaticString) -> Bool { equals(Bytes(literal)) }

    /// Compares two texts like `memcmp`, with a fast path for the common case that their first bytes differ.
    @inline(__always)
    func order(to other: Bytes) -> Int {
        if !isEmpty, !other.isEmpty, self[0] != other[0] { return Int(self[0]) - Int(other[0]) }
        return compareBytes(self, other)
    }

    /// A hash that identifies the text, as a fingerprint identifies a series; collisions are ignored.
    func fingerprint(seed: UInt64) -> Fingerprint {
        let hash = engram_xxh3_128_with_seed(baseAddress, count, seed)
        return Fingerprint(high: hash.high, low: hash.low)
    }
}

extension UInt8 {
    static var underscore: UInt8 { UInt8(ascii: "_") }

    var isDigit: Bool { self &- UInt8(ascii: "0") < 10 }

    var isLetterOrDigit: Bool { isDigit || (self | 0x20) &- UInt8(ascii: "a") < 26 }

    /// Whether the byte is a UTF-8 continuation byte.
    var continuesCharacter: Bool { self & 0xc0 == 0x80 }
}
