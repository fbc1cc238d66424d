internal import Glibc
internal import MetricsModel

/// Writes fields in the encodings that `ByteReader` reads.
///
/// It does no bounds checks, so the caller must provide enough memory.
struct FieldWriter {
    private(set) var position: UnsafeMutableRawPointer

    init(to target: UnsafeMutableRawPointer) { position = target }

    @inline(__always)
    mutating func varint(_ value: UInt64) {
        Varint.write(value) { byte($0) }
    }

    @inline(__always)
    mutating func varint(_ value: Int) { varint(UInt64(value)) }

    mutating func signedVarint(_ value: Int64) { varint(ZigZag.encode(value)) }

    mutating func fixed64(_ value: UInt64) {
        position.storeBytes(of: value.littleEndian, as: UInt64.self)
        position += 8
    }

    @inline(__always)
    mutating func byte(_ value: UInt8) {
        position.storeBytes(of: value, as: UInt8.self)
        position += 1
    }

    mutating func copy(_ bytes: UnsafeRawBufferPointer) {
        guard let base = bytes.baseAddress else { return }
        memcpy(position, base, bytes.count)
        position += bytes.count
    }

    /// Passes the next `size` bytes to `body`, which must write them, and advances past these bytes.
    mutating func fill(_ size: Int, _ body: (UnsafeMutableBufferPointer<UInt8>) -> Void) {
        let target = position.assumingMemoryBound(to: UInt8.self)
        body(UnsafeMutableBufferPointer(start: target, count: size))
        position += size
    }
}
