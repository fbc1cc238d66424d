internal import Glibc
internal import PrometheusBlocks

/// A file that is open for reading; it stays readable if it is removed.
///
/// It uses `pread` rather than `mmap`, because with `mmap` an I/O error of a disk or mounted bucket would crash the
/// process.
final class OpenFile: ByteSource {
    let name: String
    /// The size when the file was opened; a segment of a log may grow afterwards.
    let size: Int
    private let descriptor: Int32

    /// - Returns: Nil if there is no such file.
    static func ifPresent(_ path: String) throws(PrometheusFormatError) -> OpenFile? {
        // Without `O_NONBLOCK`, opening a named pipe would wait for a writer.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else {
            guard errno == ENOENT else { throw lastError(path, at: 0) }
            return nil
        }
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
            close(descriptor)
            throw PrometheusFormatError("this is not a regular file", file: path, offset: 0)
        }
        return OpenFile(name: path, size: status.st_size, descriptor: descriptor)
    }

    static func required(_ path: String) throws(PrometheusFormatError) -> OpenFile {
        if let file = try ifPresent(path) { return file }
        throw PrometheusFormatError("the file is missing", file: path, offset: 0)
    }

    private init(name: String, size: Int, descriptor: Int32) {
        self.name = name
        self.size = size
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    func read(
        at offset: Int,
        into memory: UnsafeMutableRawBufferPointer
    ) throws(PrometheusFormatError) {
        guard let base = memory.baseAddress else { return }
        var done = 0
        while done < memory.count {
            let count = pread(descriptor, base + done, memory.count - done, offset + done)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw Self.lastError(name, at: offset + done) }
            guard count > 0 else {
                let reason = "the file has become shorter"
                throw PrometheusFormatError(reason, file: name, offset: offset + done)
            }
            done += count
        }
    }

    private static func lastError(_ path: String, at offset: Int) -> PrometheusFormatError {
        PrometheusFormatError(
            String(cString: strerror(errno)).lowercased(),
            file: path,
            offset: offset
        )
    }
}
