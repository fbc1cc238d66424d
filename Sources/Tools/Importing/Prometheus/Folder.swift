internal import Glibc
internal import PrometheusBlocks

/// The names in a folder at one moment.
struct Folder {
    /// Why a folder cannot be imported.
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    let path: String
    /// The sorted names of the entries.
    let names: [String]

    /// Lists a folder; nil if there is none at the path.
    init?(_ path: String) throws(Failure) {
        guard let folder = opendir(path) else {
            guard errno == ENOENT || errno == ENOTDIR else { throw Self.lastError(path) }
            return nil
        }
        defer { closedir(folder) }
        var names: [String] = []
        errno = 0
        while let entry = readdir(folder) {
            // A `dirent` is allocated only up to the end of its name, so the struct must not be copied as a whole.
            let offset = MemoryLayout<dirent>.offset(of: \.d_name) ?? 0
            let name = String(
                cString: (UnsafeRawPointer(entry) + offset).assumingMemoryBound(to: CChar.self)
            )
            if name != ".", name != ".." { names.append(name) }
            errno = 0
        }
        guard errno == 0 else { throw Self.lastError(path) }
        self.path = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
        self.names = names.sorted()
    }

    var name: String { String(path.split(separator: "/").last ?? "") }

    /// The names of the complete blocks; unfinished and partly removed blocks have a suffix such as `.tmp`.
    var blockNames: [String] { names.filter(PrometheusBlockLayout.isBlockName) }

    /// Whether the folder has a log, or files that only a server with a log creates.
    var hasLog: Bool {
        [PrometheusLog.folderName, "wbl", "chunks_head"].contains(where: names.contains)
    }

    /// Whether the folder is itself a block, judging by the files that it contains.
    var isBlock: Bool {
        names.contains(PrometheusBlockLayout.metaFile)
            || names.contains(PrometheusBlockLayout.chunksFolder)
                && names.contains(PrometheusBlockLayout.indexFile)
    }

    var hasData: Bool { hasLog || names.contains(where: PrometheusBlockLayout.isBlockName) }

    subscript(name: String) -> String { path + "/" + name }

    /// The size of a file; nil if there is none.
    static func size(of path: String) -> Int? {
        var status = stat()
        return stat(path, &status) == 0 ? status.st_size : nil
    }

    static func exists(_ path: String) -> Bool { size(of: path) != nil }

    private static func lastError(_ path: String) -> Failure {
        Failure(description: "\(path): " + String(cString: strerror(errno)).lowercased())
    }
}
