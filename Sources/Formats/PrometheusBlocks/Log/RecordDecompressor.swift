internal import RemoteWrite

/// Decompresses WAL records into reusable buffers.
struct RecordDecompressor: ~Copyable {
    private var snappyContent = ReusableBuffer()
    private var zstd: StreamDecompressor?
    private var zstdContent = [UInt8]()

    /// The compression flags in the type byte of a fragment.
    private static let snappyFlag: UInt8 = 1 << 3
    private static let zstdFlag: UInt8 = 1 << 4
    private static let limit = LogSegmentReader.maximumRecordSize

    mutating func withContent(
        of stored: [UInt8],
        type: UInt8,
        _ body: (UnsafeRawBufferPointer) throws(PrometheusFormatError) -> Void
    ) throws(PrometheusFormatError) {
        try stored.withUnsafeBufferPointer { stored throws(PrometheusFormatError) in
            let stored = UnsafeRawBufferPointer(stored)
            if type & Self.snappyFlag != 0 {
                try decompressSnappy(stored)
                try body(snappyContent.bytes)
            } else if type & Self.zstdFlag != 0 {
                let size = try decompressZstd(stored)
                try zstdContent.withUnsafeBufferPointer { bytes throws(PrometheusFormatError) in
                    try body(UnsafeRawBufferPointer(start: bytes.baseAddress, count: size))
                }
            } else {
                try body(stored)
            }
        }
    }

    private mutating func decompressSnappy(
        _ stored: UnsafeRawBufferPointer
    ) throws(PrometheusFormatError) {
        do {
            try SnappyBlock.decompress(stored, limit: Self.limit, into: &snappyContent)
        } catch {
            throw PrometheusFormatError(error.description, offset: 0)
        }
    }

    /// - Returns: The decompressed size in bytes.
    private mutating func decompressZstd(
        _ stored: UnsafeRawBufferPointer
    ) throws(PrometheusFormatError) -> Int {
        var (input, size) = (stored, 0)
        var reason = "the zstd data is cut off, or expands to more than \(Self.limit) bytes"
        do {
            let stream = if let zstd { zstd } else { try StreamDecompressor(.zstd) }
            // Clear the cached stream until this record has been decompressed, because a stream that has failed cannot
            // be used again.
            zstd = nil
            repeat {
                if size == zstdContent.count {
                    zstdContent += repeatElement(0, count: max(size, LogSegmentReader.pageSize))
                }
                size += try zstdContent.withUnsafeMutableBufferPointer {
                    content throws(DecompressionError) in
                    let room = UnsafeMutableRawBufferPointer(content)[size...]
                    return try stream.decompress(&input, into: .init(rebasing: room))
                }
            } while size == zstdContent.count && size < Self.limit
            if stream.isComplete, input.isEmpty {
                zstd = stream
                return size
            }
        } catch {
            reason = "\(error)"
        }
        throw PrometheusFormatError(reason, offset: 0)
    }
}
