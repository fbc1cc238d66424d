internal import Glibc

/// Creates directories that are still there after a power failure.
package enum LocalDirectory {
    /// Creates the directory and its parents if needed, and syncs each new one into its parent.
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

    package static func sync(_ path: String) throws(FileLogError) {
        let handle = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        // Skip the sync if the directory cannot be opened: a process may be allowed to create a directory without being
        // allowed to read its parent.
        guard handle >= 0 else { return }
        defer { close(handle) }
        guard fsync(handle) == 0 else {
            throw .system(operation: "sync", path: path, code: errno)
        }
    }

    package static func entries(_ path: String) throws(FileLogError) -> [String] {
        guard let stream = opendir(path) else {
            throw .system(operation: "list", path: path, code: errno)
        }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            names.append(
                withUnsafeBytes(of: &entry.pointee.d_name) { name in
                    String(decoding: name.prefix { $0 != 0 }, as: UTF8.self)
                }
            )
        }
        return names
    }
}
