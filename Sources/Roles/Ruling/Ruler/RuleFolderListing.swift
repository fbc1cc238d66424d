internal import Foundation
internal import MetricsModel

/// The entries of a folder of rules and of its subfolders, as relative paths.
struct RuleFolderListing {
    private(set) var files: [String] = []
    /// The folders that cannot be read; an empty path stands for the root folder.
    private(set) var unreadable: [String] = []
    /// The entries that are not read as rule files, each with the reason.
    private(set) var unused: [ByteString: String] = [:]

    private let root: String

    init(_ root: String) {
        self.root = root
        add(folder: "")
    }

    /// Whether nothing is known about a file, because a folder above it cannot be read.
    func isUnreadable(folderOf file: String) -> Bool {
        unreadable.contains { file.utf8.starts(with: $0.utf8) }
    }

    /// - Parameter folder: A relative path with a trailing slash; empty for the root.
    private mutating func add(folder: String) {
        let manager = FileManager.default
        guard let names = try? manager.contentsOfDirectory(atPath: root + "/" + folder) else {
            unreadable.append(folder)
            unused[bytesOf: folder] = "the folder cannot be read; its previous rules stay in force"
            return
        }
        for name in names.sorted() where name.utf8.first != UInt8(ascii: ".") {
            let path = folder + name
            // `stat` follows symbolic links, so a link counts as the file or folder that it points to.
            var status = stat()
            let kind = stat(root + "/" + path, &status) == 0 ? status.st_mode & S_IFMT : S_IFREG
            if kind == S_IFDIR, folder.isEmpty, (try? TenantID(name)) != nil {
                add(folder: path + "/")
            } else if kind == S_IFDIR {
                unused[bytesOf: path] = "only subfolders with the name of a tenant are read"
            } else if kind == S_IFREG,
                [".yml", ".yaml"].contains(where: name.lowercased().hasSuffix)
            {
                files.append(path)
            } else {
                unused[bytesOf: path] = "only files that end with .yml or .yaml are read"
            }
        }
    }
}
