internal import Glibc

/// An exclusive lock, both between processes and between objects within one process.
///
/// It is `flock` on a file, so the kernel releases it however the process ends.
package final class FileLock: Sendable {
    /// The number of attempts to get the lock, `pause` microseconds apart.
    ///
    /// The kernel needs seconds to free the memory of a large killed process, and releases its locks only then.
    private static let attempts = 50
    private static let pause: UInt32 = 100_000

    private let handle: Int32

    /// Locks the file, and creates it if needed.
    ///
    /// - Returns: nil if the lock is still held elsewhere after five seconds.
    package init?(_ path: String) throws(FileLogError) {
        let handle = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o640)
        guard handle >= 0 else { throw .system(operation: "open", path: path, code: errno) }
        var attempt = 1
        while flock(handle, LOCK_EX | LOCK_NB) != 0 {
            let code = errno
            if code == EWOULDBLOCK, attempt < Self.attempts {
                attempt += 1
                usleep(Self.pause)
                continue
            }
            close(handle)
            guard code == EWOULDBLOCK else {
                throw .system(operation: "lock", path: path, code: code)
            }
            return nil
        }
        self.handle = handle
    }

    deinit { close(handle) }

    package func release() { flock(handle, LOCK_UN) }
}
