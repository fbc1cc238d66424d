internal import MetricsModel

/// Reads the fields of a message in order, and checks before each field that enough bytes are left.
///
/// Unlike `ByteReader`, this reader does not read varints: fields have a fixed size, and whole columns are copied at
/// once.
struct RPCReader {
    private let bytes: UnsafeRawBufferPointer
    /// Offset of the next field.
    private(set) var offset = 0

    /// Whether the message's version is one higher than the version that this process writes.
    var isNewer = false

    /// The bytes must outlive the reader.
    init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    var left: Int { bytes.count - offset }

    mutating func integer<Integer: FixedWidthInteger & BitwiseCopyable>(
        _ type: Integer.Type = Integer.self
    ) throws(RPCMessageError) -> Integer {
        let field = try take(MemoryLayout<Integer>.size)
        return Integer(littleEndian: field.loadUnaligned(as: Integer.self))
    }

    /// Reads a count of items that take at least `minimumSize` bytes each.
    ///
    /// Throws if that many items cannot fit into the rest of the message, so that no memory is allocated for them.
    mutating func count(itemsOfAtLeast minimumSize: Int) throws(RPCMessageError) -> Int {
        let count = Int(try integer(UInt32.self))
        try check(count, itemsOfAtLeast: minimumSize)
        return count
    }

    func check(_ count: Int, itemsOfAtLeast minimumSize: Int) throws(RPCMessageError) {
        // Cannot overflow, because both factors are below 2³².
        guard count * minimumSize <= left else {
            throw .truncated(offset: offset, needed: count * minimumSize, left: left)
        }
    }

    mutating func bytes(_ count: Int) throws(RPCMessageError) -> [UInt8] {
        [UInt8](try take(count))
    }

    /// Reads an array of fixed-size values, as they are in memory.
    mutating func column<Value: BitwiseCopyable>(
        _ count: Int,
        of type: Value.Type = Value.self
    ) throws(RPCMessageError) -> [Value] {
        try check(count, itemsOfAtLeast: MemoryLayout<Value>.stride)
        let source = try take(count * MemoryLayout<Value>.stride)
        return [Value](unsafeUninitializedCapacity: count) { target, initialized in
            UnsafeMutableRawBufferPointer(target).copyMemory(from: source)
            initialized = count
        }
    }

    /// Reads what ``RPCWriter/column(_:from:as:)`` has written.
    ///
    /// An overflow wraps around, so that an invalid message produces a wrong timestamp instead of a crash.
    mutating func column<Narrow: FixedWidthInteger & BitwiseCopyable>(
        _ count: Int,
        from base: Int64,
        as type: Narrow.Type
    ) throws(RPCMessageError) -> [Int64] {
        let size = MemoryLayout<Narrow>.size
        try check(count, itemsOfAtLeast: size)
        let source = try take(count * size)
        return [Int64](unsafeUninitializedCapacity: count) { target, initialized in
            for index in 0..<count {
                let narrow = source.loadUnaligned(fromByteOffset: index * size, as: Narrow.self)
                target[index] = base &+ Int64(truncatingIfNeeded: Narrow(littleEndian: narrow))
            }
            initialized = count
        }
    }

    mutating func fingerprints(_ count: Int) throws(RPCMessageError) -> [Fingerprint] {
        try column(count)
    }

    /// Reads the name of a tenant and checks it.
    mutating func tenant(size: Int) throws(RPCMessageError) -> TenantID {
        guard let name = String(validating: try take(size), as: UTF8.self) else {
            throw .invalidText("tenant")
        }
        do throws(TenantError) { return try TenantID(name) } catch { throw .invalidTenant(error) }
    }

    mutating func text(_ field: String) throws(RPCMessageError) -> String {
        let size = Int(try integer(UInt32.self))
        guard let text = String(validating: try take(size), as: UTF8.self) else {
            throw .invalidText(field)
        }
        return text
    }

    /// Refuses bytes after the last field.
    func finish() throws(RPCMessageError) {
        guard left == 0 else { throw .trailingBytes(left) }
    }

    private mutating func take(_ count: Int) throws(RPCMessageError) -> UnsafeRawBufferPointer {
        guard count <= left else { throw .truncated(offset: offset, needed: count, left: left) }
        defer { offset += count }
        return UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + count])
    }
}
