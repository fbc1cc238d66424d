internal import RemoteWrite

/// A protobuf message that is read field by field.
///
/// After ``nextField()``, the caller reads the value in the form that it expects, or skips it. A copy of the message
/// has its own position, so it can read the same fields again.
struct Message {
    private typealias WireType = WireReader.WireType

    private let base: UnsafePointer<UInt8>
    private var reader: WireReader
    private var field: UInt32 = 0
    private var type: UInt8 = 0

    /// Returns nil if the bytes are empty.
    init?(_ bytes: UnsafeRawBufferPointer) {
        guard let reader = WireReader(bytes), let base = bytes.baseAddress else { return nil }
        self.base = base.assumingMemoryBound(to: UInt8.self)
        self.reader = reader
    }

    /// The number of unread bytes.
    var size: Int { reader.end - reader.position }

    /// The unread bytes.
    @inline(__always)
    var rest: Bytes { Bytes(start: base + reader.position, count: size) }

    /// The number of the next field; nil at the end.
    @inline(__always)
    mutating func nextField() throws(Fault) -> UInt32? {
        guard !reader.isAtEnd else { return nil }
        do { (field, type) = try reader.tag() } catch { throw .malformed(error) }
        return field
    }

    @inline(__always)
    mutating func skip() throws(Fault) {
        do { try reader.skip(type) } catch { throw .malformed(error) }
    }

    @inline(__always)
    mutating func varint() throws(Fault) -> UInt64 {
        do {
            try reader.expect(WireType.varint, found: type, field: field)
            return try reader.varint()
        } catch { throw .malformed(error) }
    }

    /// Reads a `sint32`.
    mutating func signedVarint() throws(Fault) -> Int {
        let bits = Int(UInt32(truncatingIfNeeded: try varint()))
        return (bits >> 1) ^ -(bits & 1)
    }

    @inline(__always)
    mutating func fixed64() throws(Fault) -> UInt64 {
        do {
            try reader.expect(WireType.fixed64, found: type, field: field)
            return try reader.fixed64()
        } catch { throw .malformed(error) }
    }

    @inline(__always)
    mutating func double() throws(Fault) -> Double { Double(bitPattern: try fixed64()) }

    /// Reads an `sfixed64`, and rounds it to a float.
    @inline(__always)
    mutating func integer() throws(Fault) -> Double { Double(Int64(bitPattern: try fixed64())) }

    /// Reads a timestamp in nanoseconds and converts it to milliseconds.
    @inline(__always)
    mutating func milliseconds() throws(Fault) -> Int64 { Int64(try fixed64() / 1_000_000) }

    @inline(__always)
    mutating func bytes() throws(Fault) -> Bytes { try message().rest }

    @inline(__always)
    mutating func message() throws(Fault) -> Message {
        do {
            try reader.expect(WireType.lengthDelimited, found: type, field: field)
            let end = try reader.lengthDelimitedEnd()
            var content = self
            content.reader.end = end
            reader.move(to: end)
            return content
        } catch { throw .malformed(error) }
    }

    /// Appends the numbers of a repeated field, packed or not.
    ///
    /// - Parameters:
    ///   - areFixed: Whether the numbers have eight bytes each; otherwise they are varints.
    ///   - limit: The maximum length of the list.
    @inline(__always)
    mutating func appendNumbers(
        areFixed: Bool,
        to numbers: inout [UInt64],
        limit: Int
    ) throws(Fault) {
        if type == WireType.lengthDelimited {
            var packed = try message()
            packed.type = areFixed ? WireType.fixed64 : WireType.varint
            while packed.size > 0, numbers.count <= limit {
                numbers.append(try areFixed ? packed.fixed64() : packed.varint())
            }
        } else {
            numbers.append(try areFixed ? fixed64() : varint())
        }
        guard numbers.count <= limit else { throw .refused(.tooManyBuckets(limit: limit)) }
    }
}
