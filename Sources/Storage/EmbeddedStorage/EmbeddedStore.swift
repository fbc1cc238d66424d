import ClusterInterface
import LocalFiles
package import SchemaMigrations
package import StorageSchema
internal import Synchronization

/// The store in one SQLite file, for a single machine.
///
/// Every call throws ``StoreError``, or `CancellationError` if the task was cancelled before the call began its work. A
/// write has reached the disk when its call returns: the write-ahead log is synced with each commit.
package final class EmbeddedStore: SQLStore, RoleStore {
    package static let migrations = SchemaMigrations.sqlite

    package let memory = StoreMemory()
    let catalog: CatalogReader
    /// The only connection that writes, so that writes run one after the other.
    private let writer: BlockingPool<SQLiteConnection>
    private let readers: BlockingPool<SQLiteConnection>
    /// The lock that the main writer holds; nil in other processes.
    private let lock: FileLock?

    /// Opens the file; creates it and its folder if needed.
    ///
    /// - Throws: ``StoreError``, or ``StoreInUse`` if ``EmbeddedSettings/isMainWriter`` is set and the file already has
    ///   a main writer.
    package init(path: String, settings: EmbeddedSettings = EmbeddedSettings()) throws {
        try Self.requireNoRestore(of: path)
        if settings.isMainWriter { try UnwritableStore.check(path) }
        lock = try Self.prepareFolder(of: path, settings)
        writer = BlockingPool([try .writer(of: path, settings)])
        readers = BlockingPool(
            try (0..<max(1, settings.readerCount)).map { _ in try .reader(of: path, settings) }
        )
        catalog = CatalogReader(
            try .reader(of: path, settings),
            foreignChangesWithin: settings.foreignChangesWithin
        )
        let identity = try DatabaseIdentity(file: path)
        memory.fileIdentity.withLock { $0 = identity }
    }

    package var bodies: any BlockBodies<SQLiteConnection> { SQLiteBodies(store: self) }

    package func transaction<Value: Sendable>(
        _: RowScope,
        readOnly: Bool,
        _ work: @escaping @Sendable (SQLiteConnection) throws -> Value
    ) async throws -> Value {
        if readOnly { return try await readers.run { try $0.transaction(work) } }
        // Count a commit even if the transaction throws, because the error may have occurred after the commit.
        defer { catalog.noteCommit() }
        return try await writer.run { try $0.transaction(work) }
    }

    /// Closes the file once the calls made so far have finished; later calls fail.
    package func close() async {
        // Close the readers first, because they would keep the write-ahead log from being copied completely into the
        // file.
        await readers.close(finishesWaiting: true)
        await catalog.close()
        if let lock {
            // After this checkpoint, the database file holds all data without its write-ahead log, even if another
            // process still has the file open.
            _ = try? await writer.run { try $0.execute("pragma wal_checkpoint(truncate)") }
            await writer.close(finishesWaiting: true)
            lock.release()
        } else {
            await writer.close(finishesWaiting: true)
        }
    }

    /// - Returns: The lock that the main writer holds; nil if this process is not the main writer.
    private static func prepareFolder(
        of path: String,
        _ settings: EmbeddedSettings
    ) throws -> FileLock? {
        do {
            if let slash = path.lastIndex(of: "/") {
                try LocalDirectory.create(String(path[..<slash]))
            }
            guard settings.isMainWriter else { return nil }
            if let lock = try FileLock(path + "-lock") { return lock }
        } catch {
            throw StoreError.unavailable("\(error)")
        }
        throw StoreInUse(path: path)
    }
}
