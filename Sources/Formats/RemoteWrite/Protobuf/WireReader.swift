internal import MetricsModel

/// Reads protobuf fields in place, from `position` to `end`.
///
/// Unlike `ByteReader`, which reads byte by byte, it reads most varints with a single load of eight bytes. This matters
/// because a distributor spends most of its time decoding requests.
///
/// Every read is checked against `end`. Callers narrow `end` to the message that they are reading, so nested messages
/// need no stack. Offsets in errors count from the start of the bytes.
@usableFromInline
package struct WireReader {
    /// Wire types that are supported.
    @usableFromInline
    package enum WireType {
        @inlinable package static var varint: UInt8 { 0 }
        @inlinable package static var fixed64: UInt8 { 1 }
        @inlinable package static var lengthDelimited: UInt8 { 2 }
        static var fixed32: UInt8 { 5 }
    }

    @usableFromInline let base: UnsafeRawPointer
    private let count: Int
    @usableFromInline package internal(set) var position: Int
    /// The end offset, which is within the bytes, and never before `position`.
    @usableFromInline package var end: Int

    /// Returns nil if the bytes are empty.
    package init?(_ bytes: UnsafeRawBufferPointer) {
        guard let base = bytes.baseAddress, !bytes.isEmpty else { return nil }
        self.base = base
        count = bytes.count
        position = 0
        end = count
    }

    @inlinable package var isAtEnd: Bool { position >= end }

    /// The next byte; there must be one.
    @inlinable @inline(__always)
    var nextByte: UInt8 { base.load(fromByteOffset: position, as: UInt8.self) }

    @inlinable @inline(__always)
    package mutating func varint() throws(WireError) -> UInt64 {
        if position < end {
            let byte = nextByte
            if byte < 0x80 {
                position += 1
                return UInt64(byte)
            }
        }
        return try longVarint()
    }

    /// Reads a number like ``varint()``, faster if it has one or two bytes.
    @inline(__always)
    mutating func shortVarint() throws(WireError) -> UInt64 {
        if end - position >= 2 {
            let low = nextByte
            if low < 0x80 {
                position += 1
                return UInt64(low)
            }
            let high = base.load(fromByteOffset: position + 1, as: UInt8.self)
            if high < 0x80 {
                position += 2
                return UInt64(low & 0x7f) | UInt64(high) << 7
            }
        }
        return try varint()
    }

    /// Reads a varint, with a single load if it has at most eight bytes.
    @inlinable @inline(__always)
    mutating func longVarint() throws(WireError) -> UInt64 {
        guard end - position >= 8 else { return try varintByByte() }
        let word = UInt64(
            littleEndian: base.loadUnaligned(fromByteOffset: position, as: UInt64.self)
        )
        let terminators = ~word & 0x8080_8080_8080_8080
        guard terminators != 0 else { return try varintByByte() }
        position += (terminators.trailingZeroBitCount >> 3) + 1
        return Self.decodeVarint(word, terminators: terminators)
    }

    /// Decodes the varint in `word` by joining its 7-bit groups, up to the first byte without a continuation bit.
    @inlinable @inline(__always)
    static func decodeVarint(_ word: UInt64, terminators: UInt64) -> UInt64 {
        let upToTerminator = terminators ^ (terminators &- 1)
        var bits = word & upToTerminator & 0x7f7f_7f7f_7f7f_7f7f
        bits = (bits & 0x007f_007f_007f_007f) | ((bits >> 1) & 0x3f80_3f80_3f80_3f80)
        bits = (bits & 0x0000_3fff_0000_3fff) | ((bits >> 2) & 0x0fff_c000_0fff_c000)
        return (bits & 0x0fff_ffff) | ((bits >> 4) & 0x00ff_ffff_f000_0000)
    }

    @usableFromInline
    mutating func varintByByte() throws(WireError) -> UInt64 {
        let start = position
        let value = try Varint.read { () throws(WireError) in
            guard position < end else { throw WireError(.truncated, at: start) }
            defer { position += 1 }
            return nextByte
        }
        guard let value else { throw WireError(.varintTooLong, at: start) }
        return value
    }

    @inlinable @inline(__always)
    package mutating func tag() throws(WireError) -> (field: UInt32, type: UInt8) {
        let start = position
        let tag = try varint()
        let field = tag >> 3
        guard field >= 1, field < 1 << 29 else {
            throw WireError(.invalidFieldNumber(field), at: start)
        }
        return (UInt32(field), UInt8(tag & 7))
    }

    /// Reads the length of a field and returns its end, which is checked against ``end``.
    @inlinable @inline(__always)
    package mutating func lengthDelimitedEnd() throws(WireError) -> Int {
        let start = position
        let length = try varint()
        let available = end - position
        guard length <= UInt64(available) else {
            throw WireError(.lengthOutOfBounds(length: length, available: available), at: start)
        }
        return position + Int(length)
    }

    @inlinable @inline(__always)
    package mutating func fixed64() throws(WireError) -> UInt64 {
        guard end - position >= 8 else { throw WireError(.truncated, at: position) }
        let value = base.loadUnaligned(fromByteOffset: position, as: UInt64.self)
        position += 8
        return UInt64(littleEndian: value)
    }

    /// Moves to an offset that ``lengthDelimitedEnd()`` has returned.
    @inlinable @inline(__always)
    package mutating func move(to offset: Int) {
        assert(offset >= position && offset <= end)
        position = offset
    }

    /// Skips the value of a field of any type.
    package mutating func skip(_ type: UInt8) throws(WireError) {
        switch type {
        case WireType.varint: _ = try varint()
        case WireType.fixed64: try skip(count: 8)
        case WireType.lengthDelimited: position = try lengthDelimitedEnd()
        case WireType.fixed32: try skip(count: 4)
        default: throw WireError(.unsupportedWireType(type), at: position)
        }
    }

    private mutating func skip(count: Int) throws(WireError) {
        guard end - position >= count else { throw WireError(.truncated, at: position) }
        position += count
    }

    /// Skips consecutive fields that have the one-byte tag `tag` and a length below 128.
    ///
    /// Stops at any other field, so that ``tag()`` reads that field and reports any error in it.
    @inline(__always)
    mutating func skipShortFields(tagged tag: UInt8) {
        var next = position
        while end - next >= 2, base.load(fromByteOffset: next, as: UInt8.self) == tag {
            let length = base.load(fromByteOffset: next + 1, as: UInt8.self)
            guard length < 0x80, Int(length) <= end - next - 2 else { break }
            next += 2 + Int(length)
        }
        position = next
    }

    /// Reads a sample message in its usual form: the value, then the timestamp, and nothing else.
    ///
    /// Returns nil and reads nothing if the message up to `messageEnd` has another form.
    @inline(__always)
    mutating func plainSample(
        upTo messageEnd: Int,
        valueTag: UInt8,
        timestampTag: UInt8
    ) -> (timestamp: UInt64, bits: UInt64)? {
        let size = messageEnd - position
        // The usual form has two tags, eight bytes of value, and a varint of up to eight bytes. The varint is read with
        // one load, which may go past the end of the message but must stay within the buffer.
        guard size >= 11, size <= 18, count - position >= 18, nextByte == valueTag,
            base.load(fromByteOffset: position + 9, as: UInt8.self) == timestampTag
        else { return nil }
        let bits = base.loadUnaligned(fromByteOffset: position + 1, as: UInt64.self)
        let word = UInt64(
            littleEndian: base.loadUnaligned(fromByteOffset: position + 10, as: UInt64.self)
        )
        let terminators = ~word & 0x8080_8080_8080_8080
        guard terminators.trailingZeroBitCount >> 3 == size - 11 else { return nil }
        position = messageEnd
        return (Self.decodeVarint(word, terminators: terminators), UInt64(littleEndian: bits))
    }

    /// Checks the wire type of a known field.
    @inlinable @inline(__always)
    package func expect(_ type: UInt8, found: UInt8, field: UInt32) throws(WireError) {
        guard type == found else {
            guard found <= 2 || found == 5 else {
                throw WireError(.unsupportedWireType(found), at: position)
            }
            throw WireError(.unexpectedWireType(field: field, found: found), at: position)
        }
    }
}
