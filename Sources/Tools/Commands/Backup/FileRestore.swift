internal import EmbeddedStorage
internal import Foundation
internal import LocalFiles
internal import Machine

/// Verifies a backup, and replaces the data files of a standalone `engram` with the files of that backup.
struct FileRestore {
    let folder: String
    let manifest: BackupManifest
    /// The SQLite file.
    let path: String
    let logDirectory: String

    private static let unfinished = EmbeddedStore.unfinishedRestoreEnding

    /// The path of the backup's SQLite file while it is copied and prepared.
    private var copyPath: String { path + Self.unfinished + "-copy" }

    /// - Parameters:
    ///   - replaces: Whether existing data may be renamed to make room for the backup.
    ///   - prepare: Changes the copied database before a server can open it. The closure also receives the path of the
    ///     existing SQLite file, if there is one.
    /// - Returns: The paths to which the existing files and log directory were renamed.
    func run(
        replaces: Bool,
        prepare: (EmbeddedStore, _ formerDatabase: String?) async throws -> Void
    ) async throws -> [String] {
        let directories = [folder, Self.parent(of: path), Self.parent(of: logDirectory)].map {
            URL(fileURLWithPath: $0).resolvingSymlinksInPath().path
        }
        guard !directories.dropFirst().contains(directories[0]) else {
            throw CommandFailure(
                "\(folder) is the backup itself; restore into another data directory"
            )
        }
        for file in [path, logDirectory] { try LocalDirectory.create(Self.parent(of: file)) }
        guard let lock = try FileLock(path + "-lock") else {
            throw CommandFailure(
                "another process is writing to the store at \(path); stop it first"
            )
        }
        defer { lock.release() }
        let files: [String] = [path, "\(path)-wal", "\(path)-shm", logDirectory]
        var present: [String] { files.filter { access($0, F_OK) == 0 } }
        guard replaces || present.isEmpty else {
            throw CommandFailure(
                "\(present[0]) exists; with --force, the data that is there is set aside"
            )
        }
        // The marker file keeps servers from starting. If an interrupted restore has left a marker, keep it even if
        // this restore fails, because the interrupted restore may already have moved some files.
        let marker = path + Self.unfinished
        let wasInterrupted = access(marker, F_OK) == 0
        if !wasInterrupted { _ = try FileHandle.creating(marker) }
        removeCopies()
        do {
            try copy()
            try await changeCopy { try await prepare($0, present.contains(path) ? path : nil) }
        } catch {
            removeCopies()
            if !wasInterrupted { unlink(marker) }
            throw error
        }
        // All files get the same suffix, so that the names of a database and its log still match.
        let mark = ".replaced-\(SystemClock.now())"
        let moves = present.map {
            ($0, $0 == logDirectory ? $0 + mark : path + mark + $0.dropFirst(path.count))
        }
        // First rename the copied database to the marker's path. The last rename, from there to the store's path, then
        // completes the store and removes the marker in one atomic step.
        let renames =
            [(copyPath, marker)] + moves + [
                (logDirectory + Self.unfinished, logDirectory), (marker, path),
            ]
        for (old, new) in renames {
            guard rename(old, new) == 0 else {
                throw CommandFailure("\(old): \(String(cString: strerror(errno)))")
            }
        }
        for file in [path, logDirectory] { try LocalDirectory.sync(Self.parent(of: file)) }
        return moves.map(\.1)
    }

    /// Verifies the size and checksum of each file of a backup, and copies the files for which `target` returns a path.
    static func verify(
        _ manifest: BackupManifest,
        in folder: String,
        copyingTo target: (String) -> String?
    ) throws {
        var (line, done) = (ProgressLine(), 0)
        defer { line.clear() }
        for file in manifest.files {
            let source = try FileHandle.opening("\(folder)/\(file.name)")
            let found = try BackupManifest.File(file.name, reading: source, to: target(file.name)) {
                size in
                done += size
                line.show(Double(done) / Double(max(1, manifest.size)), file.name)
            }
            guard found == file else {
                throw CommandFailure(
                    "\(folder)/\(file.name) has changed since the backup; nothing is restored"
                )
            }
        }
    }

    private func copy() throws {
        try LocalDirectory.create(logDirectory + Self.unfinished)
        try Self.verify(manifest, in: folder) { name in
            name == BackupManifest.databaseName
                ? copyPath
                : logDirectory + Self.unfinished + name.dropFirst(BackupManifest.logFolder.count)
        }
        try LocalDirectory.sync(logDirectory + Self.unfinished)
    }

    private func changeCopy(_ change: (EmbeddedStore) async throws -> Void) async throws {
        let store = try EmbeddedStore(path: copyPath, settings: .alone)
        do {
            try await change(store)
        } catch {
            await store.close()
            throw error
        }
        await store.close()
        try EmbeddedStore.makeSelfContained(copyPath)
    }

    private func removeCopies() {
        EmbeddedStore.removeAuxiliaryFiles(of: copyPath)
        for file in [copyPath, logDirectory + Self.unfinished] {
            try? FileManager.default.removeItem(atPath: file)
        }
    }

    private static func parent(of path: String) -> String {
        URL(fileURLWithPath: path).deletingLastPathComponent().path
    }
}
