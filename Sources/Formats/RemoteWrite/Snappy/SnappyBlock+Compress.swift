internal import CSnappy
internal import MetricsModel

extension SnappyBlock {
    /// Compresses bytes into one block.
    public static func compress(_ bytes: [UInt8]) -> [UInt8] {
        let bound = snappy_max_compressed_length(bytes.count)
        return [UInt8](unsafeUninitializedCapacity: bound) { target, count in
            var written = bound
            bytes.withUnsafeBytes { source in
                guard let from = source.baseAddress, let to = target.baseAddress else {
                    // An empty block consists only of its length prefix.
                    target[0] = 0
                    written = 1
                    return
                }
                let status = snappy_compress(
                    from.assumingMemoryBound(to: CChar.self),
                    source.count,
                    UnsafeMutableRawPointer(to).assumingMemoryBound(to: CChar.self),
                    &written
                )
                precondition(status == SNAPPY_OK, "snappy refused \(source.count) bytes: \(status)")
            }
            count = written
        }
    }

    /// Compresses one part of a block, so that the block can be built piece by piece.
    ///
    /// A complete block starts with the bytes that ``beginning(of:)`` returns for the total decompressed size. The
    /// compressed parts follow in order.
    package static func part(_ bytes: [UInt8]) -> [UInt8] {
        let block = compress(bytes)
        // Drop the varint size prefix.
        return Array(block.drop { $0 >= 0x80 }.dropFirst())
    }

    /// The first bytes of a block with a given decompressed size.
    package static func beginning(of size: Int) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(size))
        return bytes
    }

    /// The largest decompressed size that the format can express.
    package static let maximumSize = Int(UInt32.max)
}
