internal import Glibc

/// A file that an export writes from its beginning to its end.
final class OutputFile {
    /// The name of the file in error messages.
    private let name: String
    private let descriptor: Int32
    /// The number of bytes that were written.
    private(set) var size = 0

    /// Creates a file, which must not exist.
    init(creating path: String) throws(ExportError) {
        name = path
        descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o666)
        guard descriptor >= 0 else { throw .system("create", path) }
    }

    private init(name: String, descriptor: Int32) {
        self.name = name
        self.descriptor = descriptor
    }

    static var standardOutput: OutputFile {
        OutputFile(name: "standard output", descriptor: dup(STDOUT_FILENO))
    }

    deinit { close(descriptor) }

    func append(_ bytes: [UInt8]) throws(ExportError) {
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeBytes {
                write(descriptor, $0.baseAddress, $0.count)
            }
            guard count >= 0 || errno == EINTR else { throw .system("write to", name) }
            done += max(count, 0)
        }
        size += done
    }

    /// Reads bytes that were written.
    func bytes(in range: Range<Int>) throws(ExportError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: range.count)
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeMutableBytes {
                pread(descriptor, $0.baseAddress, $0.count, range.lowerBound + done)
            }
            guard count > 0 || count < 0 && errno == EINTR else { throw .system("read", name) }
            done += max(count, 0)
        }
        return bytes
    }

    /// Waits until the bytes are on stable storage.
    func synchronize() throws(ExportError) {
        guard fsync(descriptor) == 0 else { throw .system("write to", name) }
    }

    /// Syncs a folder's entries to stable storage.
    ///
    /// The sync is skipped if the process may not read the folder, or if the file system does not support syncing
    /// folders.
    static func synchronize(folder: String) throws(ExportError) {
        let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == EACCES { return }
            throw .system("write to", folder)
        }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 || errno == EINVAL || errno == ENOTSUP else {
            throw .system("write to", folder)
        }
    }
}

/// Why an export cannot be written.
package struct ExportError: Error, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }

    /// The error of the last system call.
    static func system(_ action: String, _ path: String) -> ExportError {
        let reason = String(cString: strerror(errno)).lowercased()
        return ExportError("cannot \(action) \(path): \(reason)")
    }
}
