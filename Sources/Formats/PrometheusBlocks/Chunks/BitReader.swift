internal import MetricsModel

/// Reads numbers of any width, the most significant bit first.
///
/// Reading never fails: zeros follow the last byte. Decoders call ``check()`` before they use what they have read.
struct BitReader {
    private let bytes: UnsafeRawBufferPointer
    /// The read position, in bits.
    private var position = 0
    /// Whether a field had a value that no writer produces.
    var isInvalid = false

    init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    /// The next unread bits, starting at the most significant bit of the word; the first 57 are valid.
    @inline(__always)
    var ahead: UInt64 {
        let offset = position &>> 3
        let word =
            offset &+ 8 <= bytes.count
            ? UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
            : Self.lastWord(of: bytes, at: offset)
        return word &<< UInt64(truncatingIfNeeded: position & 7)
    }

    @inline(never)
    private static func lastWord(of bytes: UnsafeRawBufferPointer, at offset: Int) -> UInt64 {
        var word: UInt64 = 0
        for index in offset..<offset + 8 {
            word = word << 8 | (index < bytes.count ? UInt64(bytes[index]) : 0)
        }
        return word
    }

    /// - Parameter count: The number of bits to read, 1…64.
    @inline(__always)
    mutating func read(_ count: Int) -> UInt64 {
        guard count > 56 else { return readShort(count) }
        let high = readShort(count &- 32)
        return high &<< 32 | readShort(32)
    }

    @inline(__always)
    private mutating func readShort(_ count: Int) -> UInt64 {
        defer { position &+= count }
        return ahead &>> UInt64(truncatingIfNeeded: 64 &- count)
    }

    /// Reads consecutive one-bits and the zero-bit that ends them, and returns the number of one-bits.
    ///
    /// After `limit` one-bits, reading stops, and no zero-bit is read.
    @inline(__always)
    mutating func ones(limit: Int) -> Int {
        let count = (~ahead).leadingZeroBitCount
        position &+= min(count &+ 1, limit)
        return min(count, limit)
    }

    /// Reads a signed integer in the range `-(2^(count-1) - 1)...2^(count-1)`; see `BitWriter.fits`.
    @inline(__always)
    mutating func shifted(_ count: Int) -> Int64 {
        let value = Int64(bitPattern: read(count))
        return count < 64 && value > 1 &<< (count &- 1) ? value &- 1 &<< count : value
    }

    @inline(__always)
    mutating func twosComplement(_ count: Int) -> Int64 {
        Int64(bitPattern: read(count) &<< (64 &- count)) &>> (64 &- count)
    }

    /// Reads a varint, which need not be byte-aligned.
    @inline(__always)
    mutating func varint() -> UInt64 {
        let value = Varint.read { UInt8(truncatingIfNeeded: readShort(8)) }
        if value == nil { isInvalid = true }
        return value ?? 0
    }

    @inline(__always)
    mutating func signedVarint() -> Int64 { ZigZag.decode(varint()) }

    /// Reads an integer in Prometheus' varbit encoding, in which a prefix of one-bits selects the width.
    @inline(__always)
    mutating func variableUnsigned() -> UInt64 {
        let width = variableWidth()
        return width == 0 ? 0 : read(width)
    }

    @inline(__always)
    mutating func variableSigned() -> Int64 {
        let width = variableWidth()
        return width == 0 ? 0 : shifted(width)
    }

    @inline(__always)
    private mutating func variableWidth() -> Int {
        switch ones(limit: 8) {
        case 5: 18
        case 6: 25
        case 7: 56
        case 8: 64
        case let ones: 3 &* ones
        }
    }

    /// Throws unless all fields so far were complete and valid.
    @inline(__always)
    func check() throws(PrometheusFormatError) {
        guard position <= bytes.count &* 8 else { throw failure("the chunk ends within a sample") }
        guard !isInvalid else { throw failure("the chunk has a number that is not valid") }
    }

    /// Whether a sample is later than the previous sample; throws if it is earlier.
    ///
    /// Callers skip a sample that has the same timestamp as the previous one, so only the first sample of each
    /// timestamp is kept.
    @inline(__always)
    func isLater(_ time: Int64, than previous: Int64) throws(PrometheusFormatError) -> Bool {
        guard time >= previous else { throw failure("the samples of the chunk are out of order") }
        return time > previous
    }

    @inline(__always)
    func failure(_ reason: String) -> PrometheusFormatError {
        PrometheusFormatError(reason, offset: min(position &>> 3, bytes.count))
    }
}
