internal import ArgumentParser
internal import Assembly
internal import BlockInspection
internal import ClusterInterface
internal import ConfigurationText
internal import EmbeddedStorage
internal import Foundation
internal import LocalFiles
internal import MetricsModel
internal import Settings
internal import StorageSchema

/// `engram backup`.
struct BackupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Copy and verify all data of a single engram while it runs.",
        discussion: """
            The backup has every sample that was acknowledged before the command began, and the \
            rules, limits and tokens in the database. It contains neither configuration files nor \
            the blocks that are in a bucket. Give the command the --data-directory or --config of \
            the server. PostgreSQL is backed up with its own tools.
            """
    )

    @Argument(help: "A directory that is empty or does not exist.", completion: .directory)
    var directory: String

    @OptionGroup var flags: ConfigurationFlags

    func run() async throws {
        try await StoreAccess.open(flags.arguments) { access in
            guard case .sqlite(let path) = access.url, let store = access.database as? EmbeddedStore
            else {
                throw CommandFailure(
                    "PostgreSQL is backed up with its own tools; see docs/operation/backup.md"
                )
            }
            do {
                try await store.check()
            } catch StoreError.schemaMismatch {
                throw CommandFailure(
                    "another version has written the store; use its engram, or stop it and copy the data directory"
                )
            }
            let log = access.settings.roles.directory + "/" + BackupManifest.logFolder
            try await store.requireLog(at: log)
            let paths = [directory, log].map {
                URL(filePath: $0).absoluteURL.standardizedFileURL.pathComponents
            }
            guard !paths[0].starts(with: paths[1]) else {
                throw CommandFailure(
                    "\(directory) is inside the log, which the backup copies; choose another directory"
                )
            }
            try LocalDirectory.create(directory)
            guard try FileManager.default.contentsOfDirectory(atPath: directory).isEmpty else {
                throw CommandFailure("\(directory) is not empty")
            }
            try show(
                try await copy(
                    Backup(store: store, path: path, logDirectory: log, folder: directory)
                )
            )
        }
    }

    /// Runs a backup, and removes its files if it fails.
    private func copy(_ backup: Backup) async throws -> Backup.Result {
        var line = ProgressLine()
        defer { line.clear() }
        do {
            return try await backup.run(&line)
        } catch {
            for name in (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? [] {
                try? FileManager.default.removeItem(atPath: "\(directory)/\(name)")
            }
            throw error
        }
    }

    private func show(_ result: Backup.Result) throws {
        print(
            "\(directory) has the state of \(CalendarDate.text(milliseconds: result.manifest.time)): "
                + "\(result.blockCount.of("block")) and \(result.recordCount.of("record")) of the log, "
                + "\(result.manifest.size) bytes" + (result.damage.isEmpty ? ", verified" : "")
        )
        if result.movedCount > 0 {
            print(
                "the bytes of \(result.movedCount.of("block")) are in the bucket, and not in the backup"
            )
        }
        guard !result.damage.isEmpty else { return }
        throw CommandFailure(
            (["the backup is kept, but it is damaged, and probably so is the store:"]
                + result.damage)
                .joined(separator: "\n")
        )
    }
}

extension EmbeddedStore {
    /// Throws unless `directory` contains this store's write-ahead log.
    ///
    /// The check always passes for a store that no server has used yet, because such a store has no log.
    fileprivate func requireLog(at directory: String) async throws {
        let ids = try await read(.cluster) {
            try $0.query("select log_id from cluster where log_id is not null") { try $0.text(0) }
        }
        let identity = FileManager.default.contents(atPath: directory + "/identity") ?? Data()
        guard let id = ids.first, !identity.starts(with: id.utf8) else { return }
        throw CommandFailure(
            "\(directory) does not have the log of this store, or cannot be read; name the --data-directory of the server"
        )
    }
}
