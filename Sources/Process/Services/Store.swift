internal import Assembly
internal import ClusterInterface
internal import ConfigurationText
internal import EmbeddedStorage
package import Logging
package import PostgresStorage
package import Settings
package import StorageSchema

/// The store in the configuration: SQLite or PostgreSQL.
package struct Store: Sendable {
    package let kind: any SQLStore & RoleStore
    /// The watch for failovers of the database; nil for SQLite and for command-line tools.
    private(set) var failover: FailoverWatch?

    /// - Parameters:
    ///   - clientName: See ``PostgresSettings/clientName``.
    ///   - isAlone: Whether this process must be the only one that stores samples in the SQLite file; ignored for
    ///     PostgreSQL.
    ///   - position: See ``PostgresSettings/knownPosition``.
    /// - Throws: `StoreInUse` if `isAlone` is set and another process is the main writer of the file.
    package init(
        _ settings: StoreSettings,
        clientName: String = "",
        isAlone: Bool = false,
        position: ServerPosition? = nil
    ) throws {
        switch settings.url {
        case .sqlite(let path):
            var embedded = isAlone ? EmbeddedSettings.alone : EmbeddedSettings()
            embedded.readerCount = settings.poolSize
            kind = try EmbeddedStore(path: path, settings: embedded)
        case .postgres(let uri):
            var pool = PostgresSettings()
            pool.connectionCount = settings.poolSize
            pool.clientName = clientName
            pool.knownPosition = position
            pool.credentials = { try settings.credentials() }
            kind = try PostgresStore(url: uri, settings: pool)
        }
    }

    /// The store of a server.
    init(of executable: Executable, _ settings: ServiceSettings, logger: Logger) throws {
        let file = PositionFile(directory: DataDirectory.failoverState(settings, of: executable))
        try self.init(
            settings.store,
            clientName: "\(settings.roles.instanceID):\(settings.http.listen.port)",
            isAlone: executable == .engram,
            position: file.read()
        )
        failover = (kind as? PostgresStore).map {
            FailoverWatch($0, file: file, logger: logger)
        }
    }

    /// The exchange of the database's replication position between processes; nil for SQLite.
    var positions: (any PositionExchange)? { kind as? PostgresStore }

    package func check() async throws { try await kind.check() }

    package func schemaVersion() async throws -> Int { try await kind.schemaVersion() }

    package func close() async { await kind.close() }

    func expectMigration() { kind.expectMigration() }

    /// Brings the schema up to date if `migrating` is true; otherwise only checks that the schema is up to date.
    ///
    /// If the database does not answer, this method waits for it, because the database and the processes of a cluster
    /// may all start at the same time.
    ///
    /// - Parameter whileAway: Called after each attempt that the database has not answered.
    package func prepare(
        migrating: Bool,
        logger: Logger,
        whileAway: () async -> Void = {}
    ) async throws {
        let backoff = Backoff(first: .milliseconds(200), longest: .seconds(5))
        for attempt in 1... {
            do {
                if migrating { try await kind.migrate() } else { try await check() }
                // Check now whether the catalog has lost rows, so that even the first query can warn of missing data.
                // If the check fails, `CatalogWatch` retries it and reports the failure.
                _ = try? await kind.checkCatalog(onlyIfDue: true)
                return
            } catch StoreError.unavailable(let cause) {
                logger.warning("waiting for the store", metadata: ["error": "\(cause)"])
                await whileAway()
                try await Task.sleep(for: backoff.wait(afterFailures: attempt))
            }
        }
    }
}
