internal import Glibc
internal import RemoteWrite

/// Reads a file or a pipe sequentially, and decompresses gzip and zstd.
final class FileContent {
    private let descriptor: Int32
    /// The size of the file; 0 for a pipe.
    private let size: Int
    private var offset = 0
    private let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 17, alignment: 16)
    /// The part of the buffer that was read and not used yet.
    private var input = UnsafeRawBufferPointer(start: nil, count: 0)
    private var decompressor: StreamDecompressor?
    private(set) var compression: StreamDecompressor.Format?

    /// - Parameter path: The path of the file, or `-` for standard input.
    /// - Returns: nil if the path is a folder.
    init?(path: String) throws {
        let descriptor = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC)
        let code = errno
        var status = stat()
        fstat(descriptor, &status)
        self.descriptor = descriptor
        size = status.st_size
        guard descriptor >= 0 else { throw FileError.unreadable(String(cString: strerror(code))) }
        guard status.st_mode & S_IFMT != S_IFDIR else { return nil }
        input = UnsafeRawBufferPointer(rebasing: buffer[..<(try fill(buffer))])
        compression = StreamDecompressor.Format(beginning: input)
        decompressor = try compression.map { try StreamDecompressor($0) }
    }

    deinit {
        if descriptor >= 0 { close(descriptor) }
        buffer.deallocate()
    }

    /// How much of the file was read, from 0 to 1; nil for a pipe.
    var progress: Double? { size > 0 ? min(Double(offset) / Double(size), 1) : nil }

    /// Whether the compressed data is truncated; meaningful only after the last read.
    var isCutOff: Bool { decompressor?.isComplete == false }

    /// Fills `output` with the next bytes of the file, decompressed if necessary.
    ///
    /// - Returns: The number of bytes put into `output`, which is less than `output.count` only at the end of the file.
    func read(into output: UnsafeMutableRawBufferPointer) throws -> Int {
        guard let decompressor else {
            let count = min(input.count, output.count)
            output.copyMemory(from: UnsafeRawBufferPointer(rebasing: input[..<count]))
            input = UnsafeRawBufferPointer(rebasing: input[count...])
            return count + (try fill(UnsafeMutableRawBufferPointer(rebasing: output[count...])))
        }
        var count = 0
        while true {
            let rest = UnsafeMutableRawBufferPointer(rebasing: output[count...])
            do {
                count += try decompressor.decompress(&input, into: rest)
            } catch {
                throw FileError.damaged(error.description, offset: offset - input.count)
            }
            guard count < output.count else { return count }
            input = UnsafeRawBufferPointer(rebasing: buffer[..<(try fill(buffer))])
            guard !input.isEmpty else { return count }
        }
    }

    /// Reads until the memory is full or the file ends.
    private func fill(_ memory: UnsafeMutableRawBufferPointer) throws -> Int {
        var count = 0
        while count < memory.count {
            try Task.checkCancellation()
            let result = Glibc.read(
                descriptor,
                memory.baseAddress?.advanced(by: count),
                memory.count - count
            )
            guard result != 0 else { break }
            guard result > 0 || errno == EINTR else {
                throw FileError.unreadable(String(cString: strerror(errno)))
            }
            count += max(result, 0)
        }
        offset += count
        return count
    }
}
