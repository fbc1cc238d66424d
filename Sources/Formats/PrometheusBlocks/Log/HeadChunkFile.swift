internal import MetricsModel

/// A file in `chunks_head`, to which Prometheus writes chunks once they are full; their samples are also in the WAL.
package enum HeadChunkFile {
    private static let magic: [UInt8] = [0x01, 0x30, 0xBC, 0x91, 1, 0, 0, 0]
    /// The size of a chunk header: series reference, first and last timestamp, and encoding; a varint length follows.
    private static let headerSize = 25
    private static let checksumSize = 4

    /// The time of the newest sample; nil if the file has no samples, or if its format version is not supported.
    package static func newestTime(in source: some ByteSource) -> Int64? {
        let window = SourceWindow(source)
        defer { withExtendedLifetime(window) {} }
        guard (try? window.bytes(at: 0, count: magic.count))?.elementsEqual(magic) == true else {
            return nil
        }
        var (offset, newest) = (magic.count, Int64?.none)
        // Stop at series reference 0: no series has it, and the unused rest of the file is zeros.
        while let header = try? window.bytes(at: offset, count: headerSize + 4),
            header.loadUnaligned(as: UInt64.self) != 0,
            header[headerSize...].contains(where: { $0 < 0x80 })
        {
            newest = max(
                newest ?? .min,
                header.loadUnaligned(fromByteOffset: 16, as: Int64.self).bigEndian
            )
            // The loop's condition has checked that the varint ends within four bytes.
            var position = headerSize
            let length = Varint.readUnchecked {
                position += 1
                return header[position - 1]
            }
            offset += position + Int(length) + checksumSize
        }
        return newest
    }
}
