internal import Glibc

/// An exclusive lock, both between processes and between objects within one process.
///
/// It uses `flock` on a file, so the kernel releases the lock no matter how the process ends.
package final class FileLock: Sendable {
    /// The number of attempts to get the lock, `pause` microseconds apart.
    ///
    /// Retries are needed because the kernel releases the locks of a killed process only after freeing its memory,
    /// which takes seconds for a large process.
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
