/// How the body of a write request is compressed.
package enum BodyCompression: Sendable, Equatable {
    /// One snappy block.
    case snappy
    case stream(StreamDecompressor.Format)
    /// The request declares no compression; gzip and zstd are still detected, because clients may upload compressed
    /// files.
    case unnamed

    /// The initial size of the decompression buffer, as a multiple of the compressed size.
    private static let usualRatio = 8

    /// Parses a `Content-Encoding` value, ignoring letter case; nil if it is unknown.
    package init?(name: String) {
        switch name == "snappy" ? name : name.lowercased() {
        case "snappy": self = .snappy
        case "gzip", "x-gzip", "deflate", "zlib": self = .stream(.gzip)
        case "zstd": self = .stream(.zstd)
        case "identity", "none", "": self = .unnamed
        default: return nil
        }
    }

    /// The size of the message in bytes, found without allocating memory for it; an estimate for gzip and zstd.
    func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limit: Int
    ) throws(WriteRequestError) -> Int {
        guard self == .snappy else {
            if streamFormat(of: body) != nil { return Self.estimatedSize(of: body, limit: limit) }
            guard body.count <= limit else { throw Self.tooLarge(limit) }
            return body.count
        }
        let size: Int
        do throws(SnappyError) {
            size = try SnappyBlock.declaredSize(of: body)
        } catch {
            throw .malformed(error.description)
        }
        guard size <= limit else {
            throw .tooLarge(SnappyError.tooLarge(declared: size, limit: limit).description)
        }
        return size
    }

    func decompress(
        _ body: UnsafeRawBufferPointer,
        limit: Int,
        into message: inout ReusableBuffer
    ) throws(WriteRequestError) {
        if self == .snappy {
            do throws(SnappyError) {
                try SnappyBlock.decompress(body, limit: limit, into: &message)
            } catch {
                throw .malformed(error.description)
            }
        } else if let format = streamFormat(of: body) {
            let count: Int
            do throws(DecompressionError) {
                count = try Self.decompress(body, format, upTo: limit + 1, into: &message)
            } catch {
                throw .malformed(error.description)
            }
            guard count <= limit else { throw Self.tooLarge(limit) }
        } else {
            message.prepare(count: body.count).copyMemory(from: body)
        }
    }

    private func streamFormat(of body: UnsafeRawBufferPointer) -> StreamDecompressor.Format? {
        guard case .stream(let format) = self, !body.isEmpty else {
            return StreamDecompressor.Format(beginning: body)
        }
        return format
    }

    /// - Returns: The size of the message, or `maximum` if it has at least that many bytes.
    private static func decompress(
        _ body: UnsafeRawBufferPointer,
        _ format: StreamDecompressor.Format,
        upTo maximum: Int,
        into message: inout ReusableBuffer
    ) throws(DecompressionError) -> Int {
        let stream = try StreamDecompressor(format)
        var (input, count) = (body, 0)
        var size = min(maximum, max(message.capacity, estimatedSize(of: body, limit: maximum)))
        while true {
            let memory = message.resize(to: size, keeping: count)
            count += try stream.decompress(&input, into: .init(rebasing: memory[count...]))
            guard count == size else { break }
            guard size < maximum else { return maximum }
            size = min(maximum, 2 * size)
        }
        guard stream.isComplete else {
            throw DecompressionError(format: format, reason: "it is cut off")
        }
        _ = message.resize(to: count, keeping: count)
        return count
    }

    private static func estimatedSize(of body: UnsafeRawBufferPointer, limit: Int) -> Int {
        min(limit, usualRatio * body.count)
    }

    private static func tooLarge(_ limit: Int) -> WriteRequestError {
        .tooLarge("the decompressed body has more than \(limit) bytes")
    }
}
