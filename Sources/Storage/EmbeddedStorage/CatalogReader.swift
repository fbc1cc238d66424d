import ClusterInterface
import MetricsModel
import StorageSchema
import Synchronization

/// Keeps catalog rows and deletions in memory, and reads them again only after the file has changed.
///
/// To detect changes, it checks SQLite's `data_version` on a dedicated read-only connection. This number changes
/// whenever another connection commits, in this or another process, and within a transaction it identifies the snapshot
/// that the transaction reads. So cached rows are valid as long as the number has not changed.
///
/// Reading the number costs as much as beginning a transaction (about 5 % of the time of a small query), and never
/// waits for a writer. If ``EmbeddedSettings/foreignChangesWithin`` is above zero, the number is read again only after
/// a commit of this process, or when that duration has passed.
final class CatalogReader: Sendable {
    /// The read-only connection; nil once the store is closed.
    private let connection: Mutex<SQLiteConnection?>
    /// A dedicated thread for catalog reads, so that catalog reads never occupy the threads that read blocks.
    private let thread = BlockingPool([()])
    private let rows = Mutex(CatalogRows())
    private let deletions = Mutex(KeptDeletions())
    private let latest = Mutex<SeenVersion?>(nil)
    /// The number of commits that this process has made.
    private let ownCommits = Atomic<UInt64>(0)
    private let foreignChangesWithin: Duration

    /// - Parameter connection: A read-only connection.
    init(_ connection: sending SQLiteConnection, foreignChangesWithin: Duration) {
        self.connection = Mutex(connection)
        self.foreignChangesWithin = foreignChangesWithin
    }

    /// Returns the tenant's cached catalog rows that overlap a time range; nil if they are not cached or the file has
    /// changed.
    ///
    /// It may wait for other calls that read catalog rows, but never for a writer.
    func known(_ tenant: TenantID, _ range: TimeRange) throws -> [BlockRecord]? {
        guard rows.withLock({ $0.covers(tenant, range) }) else { return nil }
        let version = try version()
        return rows.withLock { $0.find(tenant, range, version: version) }
    }

    /// Returns the tenant's catalog rows that overlap `range`, reading them from the file.
    ///
    /// To serve later queries from memory, it reads and caches the rows of a wider time range than `range`.
    ///
    /// - Parameter read: Reads the rows that overlap a range, in the order of the catalog.
    func read(
        _ tenant: TenantID,
        _ range: TimeRange,
        _ read: @escaping @Sendable (SQLiteConnection, TimeRange) throws -> [BlockRecord]
    ) async throws -> [BlockRecord] {
        try await transaction { connection in
            let version = try Self.version(connection)
            let covered = self.rows.withLock { $0.toCover(tenant, range, version: version) }
            let found = try read(connection, covered)
            self.rows.withLock { $0.keep(found, of: tenant, covered, version: version) }
            return found.filter { $0.range.overlaps(range) }
        }
    }

    /// Returns each tenant's unprocessed deletions and its newest processed deletion, sorted by sequence number.
    ///
    /// - Parameter read: Reads these deletions for all tenants from the file.
    func latestDeletions(
        _ read: @escaping @Sendable (SQLiteConnection) throws -> [SeriesDeletion]
    ) async throws -> [TenantID: [SeriesDeletion]] {
        let version = try version()
        let kept = deletions.withLock { $0 }
        if kept.version == version { return kept.byTenant }
        return try await transaction { connection in
            let version = try Self.version(connection)
            let found = Dictionary(grouping: try read(connection), by: \.tenant)
            self.deletions.withLock { $0 = KeptDeletions(version: version, byTenant: found) }
            return found
        }
    }

    func close() async {
        await thread.close(finishesWaiting: true)
        connection.withLock { $0 = nil }
    }

    /// Records that this process may have committed something.
    func noteCommit() { ownCommits.add(1, ordering: .sequentiallyConsistent) }

    /// Returns the file's current `data_version`.
    ///
    /// A change by another process may take up to `foreignChangesWithin` to show.
    private func version() throws -> Int64 {
        let commits = ownCommits.load(ordering: .sequentiallyConsistent)
        let now = ContinuousClock.now
        if foreignChangesWithin > .zero, let seen = latest.withLock({ $0 }),
            seen.commits == commits, now - seen.time < foreignChangesWithin
        {
            return seen.version
        }
        // Read the version only after `commits` and `now`. This order ensures that the cached version reflects every
        // commit counted in `commits`, and every change made before `now`.
        let version = try use { try Self.version($0) }
        latest.withLock { $0 = SeenVersion(version: version, commits: commits, time: now) }
        return version
    }

    private static func version(_ connection: SQLiteConnection) throws -> Int64 {
        let versions = try connection.query("pragma data_version") { try $0.integer(0) }
        guard let version = versions.first else {
            throw StoreError.unavailable("SQLite gives no data version")
        }
        return version
    }

    private func transaction<Value: Sendable>(
        _ work: @escaping @Sendable (SQLiteConnection) throws -> Value
    ) async throws -> Value {
        try await thread.run { [self] in try use { try $0.transaction(work) } }
    }

    private func use<Value: Sendable>(_ work: (SQLiteConnection) throws -> Value) throws -> Value {
        try connection.withLock { connection in
            guard let connection else { throw StoreError.unavailable("the store is closed") }
            return try work(connection)
        }
    }
}

/// A version of the file, and when it was current.
private struct SeenVersion {
    let version: Int64
    /// The number of commits that this process had made before `time`.
    let commits: UInt64
    let time: ContinuousClock.Instant
}

/// The cached deletion requests of one version of the file; there are few, if any.
private struct KeptDeletions {
    var version: Int64?
    var byTenant: [TenantID: [SeriesDeletion]] = [:]
}
