internal import Glibc

/// The error for a store file that is not writable, for example after the root user has replaced it with a backup.
///
/// If Engram did not check for this, SQLite would silently open the file read-only, and the problem would go unnoticed
/// until the first flush failed.
struct UnwritableStore: Error, CustomStringConvertible {
    let description: String

    static func check(_ store: String) throws(UnwritableStore) {
        for path in [store, store + "-wal", store + "-shm"] {
            var status = stat()
            guard stat(path, &status) == 0, access(path, W_OK) != 0 else { continue }
            let cause = String(cString: strerror(errno))
            throw UnwritableStore(
                description:
                    "\(path) cannot be written: \(cause); it belongs to \(name(of: status.st_uid)) and has the mode "
                    + "\(String(status.st_mode & 0o777, radix: 8)), and this process runs as \(name(of: getuid()))"
            )
        }
    }

    private static func name(of user: uid_t) -> String {
        getpwuid(user).map { String(cString: $0.pointee.pw_name) } ?? "user \(user)"
    }
}
