internal import CZlib
internal import NIOCore

/// Writes the gzip format (RFC 1952) with zlib.
final class GzipStream {
    /// The `windowBits` argument of zlib: 15 selects a window of 32 KiB, and adding 16 selects the gzip header.
    private static let windowBits: Int32 = 15 + 16
    /// The `memLevel` argument of zlib, at its default value.
    private static let memoryLevel: Int32 = 8

    /// The zlib state, allocated on the heap because zlib keeps a pointer to it.
    private let stream: UnsafeMutablePointer<z_stream>

    /// Starts a stream, which by default compresses at the fastest level.
    ///
    /// - Parameter isSmallest: Whether to take more time for a smaller result.
    init(isSmallest: Bool = false) throws(CompressionError) {
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        let code = deflateInit2_(
            stream,
            isSmallest ? Z_BEST_COMPRESSION : Z_BEST_SPEED,
            Z_DEFLATED,
            Self.windowBits,
            Self.memoryLevel,
            Z_DEFAULT_STRATEGY,
            ZLIB_VERSION,
            Int32(MemoryLayout<z_stream>.size)
        )
        guard code == Z_OK else { throw CompressionError(coding: .gzip, code: Int(code)) }
    }

    deinit {
        deflateEnd(stream)
        stream.deallocate()
    }

    /// Compresses all bytes at once.
    ///
    /// - Parameter check: Called before each part; an error that it throws ends the work.
    static func compress(
        _ bytes: ByteBuffer,
        isSmallest: Bool = false,
        check: () throws -> Void
    ) throws -> ByteBuffer {
        let stream = try GzipStream(isSmallest: isSmallest)
        // Reserve room for the worst case, so that the buffer never has to grow and be copied. Pages that are never
        // written take no physical memory.
        let bound = Int(deflateBound(stream.stream, UInt(bytes.readableBytes)))
        var result = ByteBufferAllocator().buffer(capacity: bound)
        try bytes.withUnsafeReadableBytes { input in
            var offset = 0
            repeat {
                try check()
                let end = min(input.count, offset + ContentCoding.partSize)
                let part = UnsafeRawBufferPointer(rebasing: input[offset..<end])
                try stream.write(part, isLast: end == input.count, to: &result)
                offset = end
            } while offset < input.count
        }
        return result
    }

    /// Compresses the next bytes, at most ``ContentCoding/partSize``.
    ///
    /// - Parameter isLast: Whether these are the last bytes of the stream.
    func write(
        _ bytes: UnsafeRawBufferPointer,
        isLast: Bool,
        to result: inout ByteBuffer
    ) throws(CompressionError) {
        // zlib only reads through this pointer, although it is mutable.
        stream.pointee.next_in = UnsafeMutablePointer(
            mutating: bytes.baseAddress?.assumingMemoryBound(to: UInt8.self)
        )
        stream.pointee.avail_in = UInt32(bytes.count)
        var status = Z_OK
        repeat {
            let room = Int(deflateBound(stream, UInt(stream.pointee.avail_in)))
            result.writeWithUnsafeMutableBytes(minimumWritableBytes: room) { output in
                let size = UInt32(clamping: output.count)
                stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
                stream.pointee.avail_out = size
                status = deflate(stream, isLast ? Z_FINISH : Z_NO_FLUSH)
                return Int(size - stream.pointee.avail_out)
            }
        } while status == Z_OK && (isLast || stream.pointee.avail_out == 0)
        // `Z_BUF_ERROR` only means that the last call of `deflate` had nothing to write.
        guard status == Z_STREAM_END || !isLast && (status == Z_OK || status == Z_BUF_ERROR) else {
            throw CompressionError(coding: .gzip, code: Int(status))
        }
    }
}
