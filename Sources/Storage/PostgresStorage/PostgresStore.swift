import ClusterInterface
package import SchemaMigrations
package import StorageSchema

/// The store in PostgreSQL, version 14 or later.
///
/// The store works with a pooler in transaction mode, because it uses no prepared statements or session locks. The TCP
/// settings are the only connection state that outlives a transaction.
///
/// Every call throws ``StoreError``, or `CancellationError` if the task was cancelled while it waited for a connection.
package final class PostgresStore: SQLStore, RoleStore {
    package static let migrations = SchemaMigrations.postgres

    package let memory = StoreMemory()
    let settings: PostgresSettings
    let database: SharedDatabaseState
    let search: ServerSearch
    private let pool: BlockingPool<PostgresWorker>

    /// Creates the store without opening a connection.
    ///
    /// - Parameter url: A libpq connection URI.
    package init(
        url: String,
        settings: PostgresSettings = PostgresSettings()
    ) throws(PostgresURLError) {
        guard let addresses = ServerAddress.all(in: url) else { throw PostgresURLError() }
        self.settings = settings
        let database = SharedDatabaseState(settings)
        self.database = database
        let search = ServerSearch(addresses: addresses, settings: settings, database: database)
        self.search = search
        pool = BlockingPool(
            (0..<max(1, settings.connectionCount)).map { _ in PostgresWorker(search) }
        ) { worker, queue in
            if let outage = database.outage { queue.giveUpAll(outage) }
            worker.endAbandonedTransaction()
            worker.recover { queue.pause($0) }
        }
    }

    package var bodies: any BlockBodies<PostgresConnection> { PostgresBodies(store: self) }

    /// Runs `work` in a transaction; fails at once during an outage of the database.
    package func transaction<Value: Sendable>(
        _ scope: RowScope,
        readOnly: Bool,
        _ work: @escaping @Sendable (PostgresConnection) throws -> Value
    ) async throws -> Value {
        if let outage = database.outage { throw outage }
        return try await pool.run(
            within: { [self] in try await limitWait() },
            preparing: { try $0.begin(scope, readOnly: readOnly) },
            { try $0.finish(work) }
        )
    }

    package func close() async {
        database.close()
        await pool.close()
    }

    /// Throws when an outage begins, or after ``PostgresSettings/maximumWait``.
    ///
    /// The task of each waiting call checks for an outage itself, because all connection threads may be blocked, for
    /// example while they resolve a host name.
    private func limitWait() async throws {
        let end = ContinuousClock.now + settings.maximumWait
        while ContinuousClock.now < end {
            let silenceLimit = database.withLock { database in
                database.checkSilence(at: .now)
                return database.silenceLimit
            }
            if let outage = database.outage { throw outage }
            // If no thread is waiting for a response, check again after `answerTimeout`. That is soon enough, because a
            // thread that starts to wait after this point needs at least `answerTimeout` to trigger an outage.
            let next = silenceLimit ?? ContinuousClock.now + settings.answerTimeout
            try await Task.sleep(until: min(next, end), clock: .continuous)
        }
        throw StoreError.unavailable("no connection came free within \(settings.maximumWait)")
    }
}
