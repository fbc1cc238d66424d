internal import ClusterInterface
internal import EmbeddedStorage
internal import Logging
internal import PostgresStorage
internal import ServiceLifecycle
internal import ServiceSupport
internal import StorageSchema

/// The store in the configuration: SQLite or PostgreSQL.
struct Store: Sendable {
    let kind: any SQLStore
    /// nil for SQLite and for commands.
    private(set) var failover: FailoverWatch?

    /// - Parameters:
    ///   - clientName: See ``PostgresSettings/clientName``.
    ///   - isAlone: Whether only this process stores samples in an SQLite file.
    ///   - position: See ``PostgresSettings/knownPosition``.
    /// - Throws: `StoreInUse` if another process does as well.
    init(
        _ settings: StoreSettings,
        clientName: String = "",
        isAlone: Bool = false,
        position: ServerPosition? = nil
    ) throws {
        switch settings.url {
        case .sqlite(let path):
            var embedded = EmbeddedSettings()
            embedded.readerCount = settings.poolSize
            embedded.isMainWriter = isAlone
            // Only commands change the file then, and only a few rows.
            if isAlone { embedded.foreignChangesWithin = .milliseconds(100) }
            kind = try EmbeddedStore(path: path, settings: embedded)
        case .postgres(let uri):
            var pool = PostgresSettings()
            pool.connectionCount = settings.poolSize
            pool.clientName = clientName
            pool.knownPosition = position
            kind = try PostgresStore(url: uri, settings: pool)
        }
    }

    /// The store of a server.
    init(of executable: Executable, _ settings: ServiceSettings, logger: Logger) throws {
        let file =
            DataDirectory.isUsed(settings, by: executable)
            ? PositionFile(directory: settings.data.directory) : nil
        try self.init(
            settings.store,
            clientName: "\(settings.ring.instanceID):\(settings.http.listen.port)",
            isAlone: executable == .engram,
            position: file?.read()
        )
        failover = (kind as? PostgresStore).map {
            FailoverWatch($0, timeout: settings.ring.heartbeatTimeout, file: file, logger: logger)
        }
    }

    /// The blocks for queries, which wait for ingesters after a failover.
    var queriedBlocks: any BlockStore { failover?.blocks ?? kind }

    /// nil for SQLite.
    var positions: (any PositionExchange)? { kind as? PostgresStore }

    func check() async throws { try await kind.check() }

    func schemaVersion() async throws -> Int { try await kind.schemaVersion() }

    func close() async { await kind.close() }

    func expectMigration() { kind.expectMigration() }

    /// Brings the schema up to date, or checks that it is.
    ///
    /// Waits for a database that does not answer: in a cluster, all processes start at the same time.
    func prepare(migrating: Bool, logger: Logger) async throws {
        var wait = Duration.milliseconds(200)
        while true {
            do {
                if migrating { try await kind.migrate() } else { try await check() }
                return
            } catch StoreError.unavailable(let cause) {
                logger.warning("waiting for the store", metadata: ["error": "\(cause)"])
                try await Task.sleep(for: wait)
                wait = min(wait * 2, .seconds(5))
            }
        }
    }
}

/// Prepares the schema as soon as the database answers; the process already answers probes meanwhile.
struct StoreService: Service {
    let store: Store
    let migrating: Bool
    /// Called once the schema is ready, and before the process is.
    let onPrepared: @Sendable () async -> Void
    let readiness: Readiness
    let logger: Logger

    static let condition = "store"

    func run() async throws {
        try await cancelWhenGracefulShutdown {
            do {
                try await store.prepare(migrating: migrating, logger: logger)
                await onPrepared()
                readiness.set(Self.condition, .ready)
                if (try? await store.kind.server())?.bypassesRowSecurity == true { warnOfRole() }
            } catch is CancellationError {
                return
            }
        }
        try await gracefulShutdown()
    }

    private func warnOfRole() {
        logger.warning(
            """
            row-level security does not apply to the database role of this process; \
            use one that is no superuser and has no BYPASSRLS
            """
        )
    }
}
