internal import Assembly
internal import BlockInspection
internal import ClusterInterface
internal import EmbeddedStorage
internal import Foundation
internal import LocalFiles
internal import Machine
internal import MetricsModel
internal import StorageSchema

/// Copies and verifies the SQLite file and the write-ahead log of a standalone `engram` while that server runs.
///
/// The log is copied first, because the copy of the SQLite file must contain every block that the copied log records as
/// flushed.
struct Backup {
    /// The contents of a backup, and any damage that its verification found.
    struct Result {
        var manifest: BackupManifest
        var blockCount = 0
        /// The number of blocks whose bytes are in a bucket, and therefore not in the backup.
        var movedCount = 0
        var recordCount = 0
        var damage: [String] = []
    }

    let store: EmbeddedStore
    let path: String
    let logDirectory: String
    /// The empty directory into which the backup is written.
    let folder: String

    /// The maximum number of attempts at a backup.
    ///
    /// A backup starts over if a deletion request was flushed during it, or if a concurrent write made the copied log
    /// look damaged.
    private static let maximumAttempts = 3

    private var copyPath: String { "\(folder)/\(BackupManifest.databaseName)" }
    private var logCopy: String { "\(folder)/\(BackupManifest.logFolder)" }

    func run(_ line: inout ProgressLine) async throws -> Result {
        for attempt in 1...Self.maximumAttempts {
            var result = Result(manifest: BackupManifest(time: SystemClock.now()))
            let deletions = try await store.flushedDeletionCount()
            try copyLog(&result, &line)
            guard result.damage.isEmpty || attempt == Self.maximumAttempts else { continue }
            try await copyDatabase(&line)
            let copy = try EmbeddedStore(path: copyPath, settings: .alone)
            // Start over if a deletion request was flushed during the backup. The copied log could otherwise contain
            // samples that the copied database treats as already deleted.
            let isConsistent = try await copy.flushedDeletionCount() == deletions
            if isConsistent { try await verify(copy, &result, &line) }
            await copy.close()
            try EmbeddedStore.makeSelfContained(copyPath)
            guard isConsistent else {
                unlink(copyPath)
                continue
            }
            try finish(&result, &line)
            return result
        }
        throw CommandFailure("deletions were processed during each attempt; try again later")
    }

    private func copyDatabase(_ line: inout ProgressLine) async throws {
        func size(_ path: String) -> Double {
            var status = stat()
            return stat(path, &status) == 0 ? Double(status.st_size) : 0
        }
        try await withThrowingTaskGroup(of: Bool.self) { [path, copyPath] group in
            group.addTask {
                try await WorkerThreads(count: 1).run { try EmbeddedStore.copy(path, to: copyPath) }
                return true
            }
            repeat {
                line.show(size(copyPath) / max(1, size(path)) / 2, "copying the database")
                group.addTask { (try? await Task.sleep(for: .milliseconds(200))) == nil }
            } while try await group.next() == false
            group.cancelAll()
        }
        chmod(copyPath, 0o640)
    }

    private func verify(
        _ copy: EmbeddedStore,
        _ result: inout Result,
        _ line: inout ProgressLine
    ) async throws {
        try await copy.forgetLogStamp()
        line.show(0.5, "checking the database")
        result.damage += try await copy.structuralDamage()
        let blocks = try await BlockSelector().blocks(of: copy, copy)
        let near = blocks.filter { $0.objectKey == nil }
        (result.blockCount, result.movedCount) = (near.count, blocks.count - near.count)
        _ = try await BlockVerifier(store: copy, concurrency: 2).verify(near) { event in
            switch event {
            case .progress(let progress): line.show(0.5 + progress.share * 0.45, "verifying blocks")
            case .damage(let lines): result.damage += lines
            }
        }
    }

    private func copyLog(_ result: inout Result, _ line: inout ProgressLine) throws {
        let log = try LogSnapshot(directory: logDirectory)
        try? FileManager.default.removeItem(atPath: logCopy)
        try LocalDirectory.create(logCopy)
        for file in log.files {
            let name = "\(BackupManifest.logFolder)/\(file.name)"
            result.manifest.files.append(
                try BackupManifest.File(
                    name,
                    reading: FileHandle(fileDescriptor: file.handle),
                    upTo: file.size,
                    to: "\(folder)/\(name)"
                ) { _ in line.show(0, "copying the log") }
            )
        }
        let report = try log.verify(copyIn: logCopy)
        result.recordCount = report.recordCount
        if report.isDamaged { result.damage.append("the log has parts that cannot be read") }
        try LocalDirectory.sync(logCopy)
    }

    private func finish(_ result: inout Result, _ line: inout ProgressLine) throws {
        let database = try FileHandle.opening(copyPath)
        try database.synchronize()
        result.manifest.files.insert(
            try BackupManifest.File(BackupManifest.databaseName, reading: database) { _ in
                line.show(0.98, "computing checksums")
            },
            at: 0
        )
        try result.manifest.write(into: folder)
    }
}
