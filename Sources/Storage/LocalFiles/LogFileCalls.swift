internal import Glibc

/// The system calls that can fail because of a disk.
///
/// Tests replace them to simulate faults.
///
/// Each returns 0 or an error code, unless documented otherwise.
struct LogFileCalls: Sendable {
    /// Reserves bytes of a file from an offset on and fills them with zeros.
    var allocate: @Sendable (_ file: Int32, _ offset: Int, _ size: Int) -> Int32
    /// Reads at an offset.
    ///
    /// Returns the number of bytes, or the negative error code.
    var read:
        @Sendable (_ file: Int32, _ bytes: UnsafeMutableRawBufferPointer, _ offset: Int) -> Int
    /// Writes at an offset.
    ///
    /// Returns the number of bytes, or the negative error code.
    var write: @Sendable (_ file: Int32, _ bytes: UnsafeRawBufferPointer, _ offset: Int) -> Int
    /// Syncs a file to stable storage.
    var sync: @Sendable (_ file: Int32) -> Int32
    /// Syncs the entries of a directory to stable storage.
    var syncDirectory: @Sendable (_ directory: Int32) -> Int32
    /// Syncs the ``LogExtentFile``; a failure does not stop the log.
    var syncExtent: @Sendable (_ file: Int32) -> Int32 = { fdatasync($0) == 0 ? 0 : errno }
    /// Returns the free bytes on a file's disk; `Int.max` if that is not known.
    var freeSize: @Sendable (_ file: Int32) -> Int = { file in
        var status = statvfs()
        guard fstatvfs(file, &status) == 0 else { return .max }
        return Int(clamping: status.f_bavail) * Int(clamping: status.f_frsize)
    }

    static let posix = LogFileCalls(
        allocate: { file, offset, size in
            while true {
                let code = posix_fallocate(file, off_t(offset), off_t(size))
                if code != EINTR { return code }
            }
        },
        read: { file, bytes, offset in
            let size = pread(file, bytes.baseAddress, bytes.count, off_t(offset))
            return size < 0 ? -Int(errno) : size
        },
        write: { file, bytes, offset in
            let written = pwrite(file, bytes.baseAddress, bytes.count, off_t(offset))
            return written < 0 ? -Int(errno) : written
        },
        sync: { fdatasync($0) == 0 ? 0 : errno },
        syncDirectory: { fsync($0) == 0 ? 0 : errno }
    )

    /// Writes all bytes, continuing after partial writes.
    ///
    /// - Parameter path: Named in the error.
    func writeAll(
        _ bytes: UnsafeRawBufferPointer,
        to file: Int32,
        at offset: Int,
        path: String
    ) throws(FileLogError) {
        var position = 0
        while position < bytes.count {
            let rest = UnsafeRawBufferPointer(rebasing: bytes[position...])
            let written = write(file, rest, offset + position)
            if written == -Int(EINTR) { continue }
            guard written > 0 else {
                // Treat a write of zero bytes as an error, because the loop would otherwise never end.
                let code = written == 0 ? EIO : Int32(-written)
                throw .system(
                    operation: "write",
                    path: path,
                    offset: offset + position,
                    code: code
                )
            }
            position += written
        }
    }
}
