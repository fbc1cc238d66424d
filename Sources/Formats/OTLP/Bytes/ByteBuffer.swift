internal import MetricsModel

/// A growable byte buffer without the uniqueness checks that an array makes at each append.
struct ByteBuffer: ~Copyable {
    private var memory = UnsafeMutablePointer<UInt8>.allocate(capacity: 256)
    private var capacity = 256
    private(set) var count = 0

    deinit { memory.deallocate() }

    /// The content; valid until the buffer changes.
    var bytes: Bytes { Bytes(start: memory, count: count) }

    var raw: UnsafeRawBufferPointer { UnsafeRawBufferPointer(bytes) }

    var string: String { bytes.string }

    mutating func removeAll() { count = 0 }

    mutating func truncate(to size: Int) {
        precondition(size >= 0 && size <= count, "\(size) of \(count) bytes")
        count = size
    }

    mutating func replace(at offset: Int, with byte: UInt8) {
        precondition(offset >= 0 && offset < count, "byte \(offset) of \(count)")
        memory[offset] = byte
    }

    @inline(__always)
    mutating func append(_ byte: UInt8) { extend(by: 1).pointee = byte }

    /// - Parameter text: Must not point into this buffer.
    @inline(__always)
    mutating func append(_ text: Bytes) { Self.copy(text, to: extend(by: text.count)) }

    mutating func append(literal: StaticString) { append(Bytes(literal)) }

    mutating func append(string: String) {
        var string = string
        string.withUTF8 { append($0) }
    }

    mutating func appendVarint(_ value: UInt64) {
        Varint.write(value) { append($0) }
    }

    mutating func appendFixed(_ value: UInt64) {
        UnsafeMutableRawPointer(extend(by: 8)).storeBytes(of: value.littleEndian, as: UInt64.self)
    }

    /// Appends a label in the encoding of series keys, unless its value is empty.
    @inline(__always)
    mutating func appendLabel(_ name: Bytes, _ value: Bytes) {
        guard !value.isEmpty else { return }
        let size = name.count &+ value.count &+ 4
        guard size < 0x80 else { return appendLongLabel(name, value) }
        let label = extend(by: size &+ 2)
        label[0] = 0x0a
        label[1] = UInt8(truncatingIfNeeded: size)
        label[2] = 0x0a
        label[3] = UInt8(truncatingIfNeeded: name.count)
        Self.copy(name, to: label + 4)
        let rest = label + 4 + name.count
        rest[0] = 0x12
        rest[1] = UInt8(truncatingIfNeeded: value.count)
        Self.copy(value, to: rest + 2)
    }

    @inline(never)
    private mutating func appendLongLabel(_ name: Bytes, _ value: Bytes) {
        func fieldSize(_ text: Bytes) -> Int {
            1 + (Int.bitWidth - (text.count | 1).leadingZeroBitCount + 6) / 7 + text.count
        }
        append(0x0a)
        appendVarint(UInt64(fieldSize(name) + fieldSize(value)))
        append(0x0a)
        appendVarint(UInt64(name.count))
        append(name)
        append(0x12)
        appendVarint(UInt64(value.count))
        append(value)
    }

    /// Grows the content by `size` uninitialised bytes and returns their address; the caller must fill them.
    @inline(__always)
    private mutating func extend(by size: Int) -> UnsafeMutablePointer<UInt8> {
        if size > capacity &- count { grow(to: count + size) }
        defer { count &+= size }
        return memory + count
    }

    @inline(never)
    private mutating func grow(to needed: Int) {
        capacity = max(needed, 2 * capacity)
        let larger = UnsafeMutablePointer<UInt8>.allocate(capacity: capacity)
        larger.initialize(from: memory, count: count)
        memory.deallocate()
        memory = larger
    }

    @inline(__always)
    private static func copy(_ text: Bytes, to target: UnsafeMutablePointer<UInt8>) {
        guard let source = text.baseAddress else { return }
        target.initialize(from: source, count: text.count)
    }
}
