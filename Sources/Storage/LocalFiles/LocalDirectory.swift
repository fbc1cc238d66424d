internal import Glibc

/// Creates, syncs and lists directories, so that their entries are still there after a power failure.
package enum LocalDirectory {
    /// Creates the directory and its parents if needed, and syncs the parent of each directory that it creates.
    package static func create(_ path: String) throws(FileLogError) {
        var parent = path.hasPrefix("/") ? "/" : "."
        for name in path.split(separator: "/") {
            let directory = "\(parent)/\(name)"
            if mkdir(directory, 0o750) == 0 {
                try sync(parent)
            } else if errno != EEXIST {
                throw .system(operation: "create directory", path: path, code: errno)
            }
            parent = directory
        }
    }

    /// Writes the entries of a directory to stable storage, unless the process has no permission to read it.
    package static func sync(_ path: String) throws(FileLogError) {
        let handle = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard handle >= 0 else {
            // Skip the sync if access is denied. A process may be allowed to create a directory, but not to read the
            // parent directory that would have to be synced.
            if errno == EACCES { return }
            throw .system(operation: "sync", path: path, code: errno)
        }
        defer { close(handle) }
        guard fsync(handle) == 0 else {
            throw .system(operation: "sync", path: path, code: errno)
        }
    }

    /// The names in a directory, including `.` and `..`.
    ///
    /// - Parameters:
    ///   - path: The directory to list.
    ///   - next: Reads one entry. Tests replace it with a call that fails.
    /// - Throws: If any part of the directory cannot be read, because a partial list would hide files of the log.
    static func entries(
        _ path: String,
        next: (OpaquePointer) -> UnsafeMutablePointer<dirent>? = { readdir($0) }
    ) throws(FileLogError) -> [String] {
        guard let stream = opendir(path) else {
            throw .system(operation: "list", path: path, code: errno)
        }
        defer { closedir(stream) }
        var names: [String] = []
        // `readdir` returns nil both at the end and after an error. Only `errno` tells them apart.
        errno = 0
        while let entry = next(stream) {
            names.append(
                withUnsafeBytes(of: &entry.pointee.d_name) { name in
                    String(decoding: name.prefix { $0 != 0 }, as: UTF8.self)
                }
            )
            errno = 0
        }
        guard errno == 0 else { throw .system(operation: "list", path: path, code: errno) }
        return names
    }
}
