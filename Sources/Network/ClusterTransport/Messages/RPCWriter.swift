internal import MetricsModel

/// Writes the fields of a message in order, into memory that has exactly the size of the message.
struct RPCWriter {
    private let bytes: UnsafeMutableRawBufferPointer
    private(set) var offset = 0

    /// The memory must outlive the writer.
    init(_ bytes: UnsafeMutableRawBufferPointer) { self.bytes = bytes }

    mutating func integer<Integer: FixedWidthInteger & BitwiseCopyable>(_ value: Integer) {
        let target = take(MemoryLayout<Integer>.size)
        target.storeBytes(of: value.littleEndian, as: Integer.self)
    }

    mutating func bytes(_ source: some Collection<UInt8>) {
        take(source.count).copyBytes(from: source)
    }

    /// Writes an array of fixed-size values, as they are in memory.
    mutating func column<Value: BitwiseCopyable>(_ values: [Value]) {
        values.withUnsafeBytes { take($0.count).copyMemory(from: $0) }
    }

    /// Writes each value as its difference from `base` in a narrower type; the caller has checked that all of them fit.
    mutating func column<Narrow: FixedWidthInteger & BitwiseCopyable>(
        _ values: [Int64],
        from base: Int64,
        as type: Narrow.Type
    ) {
        let target = take(values.count * MemoryLayout<Narrow>.size)
        for (index, value) in values.enumerated() {
            target.storeBytes(
                of: Narrow(truncatingIfNeeded: value &- base).littleEndian,
                toByteOffset: index * MemoryLayout<Narrow>.size,
                as: Narrow.self
            )
        }
    }

    /// Writes 16 bytes for each fingerprint, with the high half first.
    mutating func fingerprints(_ fingerprints: [Fingerprint]) { column(fingerprints) }

    /// Writes a string as its byte count (u32) followed by its UTF-8 bytes.
    mutating func text(_ text: String) {
        integer(UInt32(text.utf8.count))
        bytes(text.utf8)
    }

    private mutating func take(_ count: Int) -> UnsafeMutableRawBufferPointer {
        precondition(count <= bytes.count - offset, "message larger than its encodedSize")
        defer { offset += count }
        return UnsafeMutableRawBufferPointer(rebasing: bytes[offset..<offset + count])
    }
}
