internal import ClusterInterface
internal import Foundation
internal import JSONCoding
internal import LocalFiles
internal import MetricsModel

/// The file `backup.json`, which is written last and lists the other files of a backup.
struct BackupManifest: Equatable {
    /// One file of a backup.
    struct File: Equatable {
        /// The file's path within the backup: `engram.db`, or `wal/<file name>` for a file of the write-ahead log.
        var name: String
        var size = 0
        var checksum = ""
    }

    /// When the backup began, in milliseconds since the Unix epoch.
    var time: Int64
    var files: [File] = []

    static let name = "backup.json"
    static let databaseName = "engram.db"
    static let logFolder = "wal"

    init(time: Int64) { self.time = time }

    init(in folder: String) throws {
        guard let bytes = FileManager.default.contents(atPath: "\(folder)/\(Self.name)") else {
            throw CommandFailure(
                "\(folder) has no \(Self.name), so it is not a backup, or an unfinished one"
            )
        }
        let damaged = CommandFailure(
            "\(folder)/\(Self.name) is damaged, or a newer version has written it"
        )
        guard let json = try? JSONReader.read(Array(bytes)), json["version"] == .integer(1),
            case .integer(let time)? = json["time"], case .array(let files)? = json["files"]
        else { throw damaged }
        self.time = time
        self.files = try files.map { file in
            guard let name = file["name"]?.string, case .integer(let size)? = file["size"],
                size >= 0,
                let checksum = file["checksum"]?.string, Self.isValid(name)
            else { throw damaged }
            return File(name: name, size: Int(size), checksum: checksum)
        }
        guard self.files.contains(where: { $0.name == Self.databaseName }) else { throw damaged }
    }

    var size: Int { files.reduce(0) { $0 &+ $1.size } }

    func write(into folder: String) throws {
        let list: [JSON] = files.map {
            ["name": $0.name, "size": $0.size, "checksum": $0.checksum]
        }
        let json: JSON = ["version": 1, "time": time, "files": list]
        let file = try FileHandle.creating("\(folder)/\(Self.name)")
        try file.write(contentsOf: Array((json.text() + "\n").utf8))
        try file.synchronize()
        try LocalDirectory.sync(folder)
    }

    private static func isValid(_ name: String) -> Bool {
        let parts = name.split(separator: "/", omittingEmptySubsequences: false)
        return name == databaseName
            || parts.count == 2 && parts[0] == logFolder && !["", ".", ".."].contains(parts[1])
    }
}

extension BackupManifest.File {
    private static let pieceSize = 1 << 20

    /// Reads a file from its start, computes its checksum, and copies it if there is a target.
    ///
    /// - Parameter onProgress: Called with the size in bytes of each piece that was read.
    init(
        _ name: String,
        reading source: FileHandle,
        upTo limit: Int = .max,
        to target: String? = nil,
        onProgress: (Int) -> Void
    ) throws {
        self.init(name: name)
        let copy = try target.map(FileHandle.creating)
        try source.seek(toOffset: 0)
        while size < limit,
            let piece = try source.read(upToCount: min(Self.pieceSize, limit - size)),
            !piece.isEmpty
        {
            try copy?.write(contentsOf: piece)
            size += piece.count
            checksum = BlockID(of: Array(checksum.utf8) + piece, tenant: .anonymous).description
            onProgress(piece.count)
        }
        try copy?.synchronize()
    }
}

extension FileHandle {
    /// A new file that only its owner and group can read.
    static func creating(_ path: String) throws -> FileHandle {
        try opening(path, O_WRONLY | O_CREAT | O_EXCL)
    }

    static func opening(_ path: String, _ flags: Int32 = O_RDONLY) throws -> FileHandle {
        let handle = open(path, flags | O_CLOEXEC, 0o640)
        guard handle >= 0 else {
            throw CommandFailure("\(path): \(String(cString: strerror(errno)))")
        }
        return FileHandle(fileDescriptor: handle, closeOnDealloc: true)
    }
}
