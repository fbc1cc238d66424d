internal import CZlib
internal import CZstd

/// Decompresses gzip, zlib or zstd piece by piece, in bounded memory; several streams may follow each other.
package final class StreamDecompressor {
    /// Whether the input so far ends at the end of a compressed stream.
    ///
    /// If this is false after the last input, the data is truncated.
    package private(set) var isComplete = false
    private let library: Library

    /// zlib's `windowBits`: 15 selects the largest window, and adding 32 accepts both gzip and zlib headers.
    private static let windowBits: Int32 = 15 + 32

    package init(_ format: Format) throws(DecompressionError) {
        switch format {
        case .gzip:
            let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
            stream.initialize(to: z_stream())
            library = .zlib(stream)
            let size = Int32(MemoryLayout<z_stream>.size)
            guard inflateInit2_(stream, Self.windowBits, ZLIB_VERSION, size) == Z_OK else {
                throw DecompressionError(format: format, reason: "out of memory")
            }
        case .zstd:
            guard let context = ZSTD_createDCtx() else {
                throw DecompressionError(format: format, reason: "out of memory")
            }
            library = .zstd(context)
        }
    }

    deinit {
        switch library {
        case .zlib(let stream):
            inflateEnd(stream)
            stream.deallocate()
        case .zstd(let context): ZSTD_freeDCtx(context)
        }
    }

    /// Decompresses until the output is full or more input is needed.
    ///
    /// - Parameter input: The compressed bytes. The method advances it past the bytes that it has used. It may be empty
    ///   while output is still pending.
    /// - Returns: The number of bytes written. The output is filled completely unless the input is used up.
    package func decompress(
        _ input: inout UnsafeRawBufferPointer,
        into output: UnsafeMutableRawBufferPointer
    ) throws(DecompressionError) -> Int {
        var written = 0
        while written < output.count, !(isComplete && input.isEmpty) {
            let rest = UnsafeMutableRawBufferPointer(rebasing: output[written...])
            let step =
                switch library {
                case .zlib(let stream): try step(stream, from: input, to: rest)
                case .zstd(let context): try step(context, from: input, to: rest)
                }
            guard step.read > 0 || step.written > 0 else { break }
            input = UnsafeRawBufferPointer(rebasing: input[step.read...])
            written += step.written
        }
        return written
    }

    private func step(
        _ stream: UnsafeMutablePointer<z_stream>,
        from input: UnsafeRawBufferPointer,
        to output: UnsafeMutableRawBufferPointer
    ) throws(DecompressionError) -> (read: Int, written: Int) {
        if isComplete { inflateReset(stream) }
        let (given, room) = (UInt32(clamping: input.count), UInt32(clamping: output.count))
        // zlib only reads through this pointer, although it is mutable.
        stream.pointee.next_in = UnsafeMutablePointer(
            mutating: input.baseAddress?.assumingMemoryBound(to: UInt8.self)
        )
        stream.pointee.avail_in = given
        stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
        stream.pointee.avail_out = room
        let status = inflate(stream, Z_NO_FLUSH)
        guard status == Z_OK || status == Z_STREAM_END || status == Z_BUF_ERROR else {
            let reason = stream.pointee.msg.map { String(cString: $0) } ?? "error \(status)"
            throw DecompressionError(format: .gzip, reason: reason)
        }
        isComplete = status == Z_STREAM_END
        return (Int(given - stream.pointee.avail_in), Int(room - stream.pointee.avail_out))
    }

    private func step(
        _ context: OpaquePointer,
        from input: UnsafeRawBufferPointer,
        to output: UnsafeMutableRawBufferPointer
    ) throws(DecompressionError) -> (read: Int, written: Int) {
        var source = ZSTD_inBuffer(src: input.baseAddress, size: input.count, pos: 0)
        var target = ZSTD_outBuffer(dst: output.baseAddress, size: output.count, pos: 0)
        let left = ZSTD_decompressStream(context, &target, &source)
        guard ZSTD_isError(left) == 0 else {
            let reason = String(cString: ZSTD_getErrorName(left)).lowercased()
            throw DecompressionError(format: .zstd, reason: reason)
        }
        isComplete = left == 0
        return (source.pos, target.pos)
    }

    package enum Format: String, Sendable {
        /// The gzip format, and also zlib's own format, which HTTP calls `deflate`.
        case gzip
        case zstd

        /// The format whose magic number the bytes begin with; nil if there is none.
        package init?(beginning bytes: some Sequence<UInt8>) {
            if bytes.starts(with: [0x1f, 0x8b]) {
                self = .gzip
            } else if bytes.starts(with: [0x28, 0xb5, 0x2f, 0xfd]) {
                self = .zstd
            } else {
                return nil
            }
        }
    }

    private enum Library {
        /// zlib keeps a pointer to the stream, so the stream must stay at a fixed address.
        case zlib(UnsafeMutablePointer<z_stream>)
        case zstd(OpaquePointer)
    }
}

/// Why compressed bytes cannot be read.
package struct DecompressionError: Error, Equatable, CustomStringConvertible {
    package let format: StreamDecompressor.Format
    package let reason: String

    package var description: String { "invalid \(format.rawValue) data: \(reason)" }
}
