internal import Assembly
internal import ClusterInterface
internal import Compaction
internal import ConfigurationText
internal import EmbeddedStorage
internal import Glibc
internal import Limits
internal import Machine
internal import MetricsModel
internal import PostgresStorage
internal import Services
internal import Settings
internal import StorageSchema

/// The store that the configuration names, for commands that work on it without a server.
struct StoreAccess: Sendable {
    /// The error that the file of the embedded store does not exist.
    struct Missing: Error, CustomStringConvertible {
        let path: String

        var description: String {
            "there is no store at \(path); choose one with --data-directory or --store-url"
        }
    }

    /// The error that another process is already compacting the embedded store.
    struct Compacted: Error, CustomStringConvertible {
        let path: String

        var description: String {
            """
            another process is writing to the store at \(path)
            A running engram compacts its store itself, every compactor.interval; its page \
            /compactor/status shows what is due. To use this command, stop that process first.
            """
        }
    }

    private let configuration: LoadedConfiguration
    private let telemetry: ProcessTelemetry
    private let limitsInForce: LimitsInForce
    private let opened: Store
    /// The bucket for blocks; nil if `store.objects` is not set.
    let bucket: (any ObjectStore)?

    /// Reads the configuration, and runs `body` with the store that it names.
    ///
    /// Ends the process if the configuration is invalid, or after options such as `--check-config`.
    ///
    /// - Parameters:
    ///   - isNew: Whether to create an embedded store that does not exist.
    ///   - compacts: Whether `body` compacts, which only one process can do in an embedded store.
    ///   - standIn: The path of an embedded store to use instead of a store that is missing or has no schema.
    static func open(
        _ arguments: [String],
        isNew: Bool = false,
        compacts: Bool = false,
        standIn: String? = nil,
        _ body: (StoreAccess) async throws -> Void
    ) async throws {
        let configuration = ServiceMain.load(.engram, arguments)
        var settings = configuration.settings.store
        if case .sqlite(let path) = settings.url {
            if isNew {
                if access(path, F_OK) != 0 {
                    StandardError.write("creating a new store at \(path)\n")
                }
                try DataDirectory.create(configuration.settings, for: .engram)
            } else if access(path, R_OK) != 0 {
                // Do not open the missing file, because that would create an empty store.
                guard let standIn else { throw Missing(path: path) }
                settings.url = .sqlite(path: standIn)
            }
        }
        var store: Store
        do {
            store = try Store(settings, isAlone: compacts)
        } catch let error as StoreInUse {
            throw Compacted(path: error.path)
        }
        if let standIn, try await store.schemaVersion() == 0 {
            await store.close()
            settings.url = .sqlite(path: standIn)
            store = try Store(settings)
        }
        let telemetry = ProcessTelemetry(configuration)
        let bucket = Self.bucket(configuration.settings.objects, logger: telemetry.logger)
        if let bucket { store.kind.readMovedBlocks(from: bucket) }
        let access = StoreAccess(
            configuration: configuration,
            telemetry: telemetry,
            limitsInForce: LimitsInForce(configuration.overrides),
            opened: store,
            bucket: bucket
        )
        try await body(access)
        await access.opened.close()
    }

    var settings: ServiceSettings { configuration.settings }

    /// The URL of the store; its description has no password.
    var url: StoreURL { configuration.settings.store.url }

    var store: any BlockStore & BlockCatalog & RingStore { opened.kind }

    /// The store, as used by commands that administer the database itself.
    var database: any SQLStore & RoleStore { opened.kind }

    /// The URL at which a server with this configuration listens.
    var serverURL: String {
        "\(configuration.settings.http.scheme)://\(configuration.settings.http.listen)"
    }

    var accessTokens: any AccessTokenStore { opened.kind }

    /// The limits from the configuration and the overrides file; ``loadLimits()`` adds the limits from the store.
    var limits: LimitsTable { limitsInForce.table }

    /// Whether the configuration names an overrides file, which is the only source of hard limits.
    var hasOverridesFile: Bool { !settings.overrides.file.isEmpty }

    /// An editor for the limits in the store.
    ///
    /// The editor acts as an operator, so it may change any limit, even one that the overrides file does not allow the
    /// API to change.
    var overridesEditor: some OverridesEditing {
        OverridesEditor(
            store: opened.kind,
            overrides: { [configuration] in configuration.overrides },
            isOperator: true,
            onWrite: { _ in }
        )
    }

    /// Brings the schema up to date.
    ///
    /// - Returns: The new version.
    func migrate() async throws -> Int {
        try await opened.prepare(migrating: true, logger: telemetry.logger)
        return try await opened.schemaVersion()
    }

    /// Creates the schema in an empty database; an older schema stays as it is.
    func prepareIfEmpty() async throws {
        if try await opened.schemaVersion() == 0 { _ = try await migrate() }
    }

    /// Lets processes use a restored database, even if they have seen a state that is newer than the backup.
    ///
    /// Any deletion requests that ingesters have resubmitted since the restore are withdrawn.
    ///
    /// - Returns: The number of withdrawn requests.
    func acceptAsRestored() async throws -> Int {
        try await opened.kind.skipKnownNumbers()
        return try await (opened.kind as? PostgresStore)?.acceptAsRestored() ?? 0
    }

    /// Checks the schema, and adds the limits in the store to ``limits``.
    func loadLimits() async throws {
        try await opened.check()
        try await StoredOverrides(
            store: opened.kind,
            limits: limitsInForce,
            interval: settings.overrides.reloadInterval,
            logger: telemetry.logger
        ).load()
    }

    /// A compactor that knows the retention of each tenant.
    func compactor(
        onRetention: @escaping @Sendable (TenantID, RetentionEvent) -> Void,
        onEvent: @escaping @Sendable (CompactionEvent) -> Void
    ) async throws -> Compactor {
        try await loadLimits()
        // A failover may have lost a commit that extended a retention period, and the compactor would then delete data
        // too early. So wait until the ingesters have checked for lost commits. If commits were lost, that check
        // restarts the delay before a retention change takes effect.
        try await (opened.kind as? any StoreHistory)?.waitForChecks(sleep: SystemClock().sleep)
        return Compactor(
            settings: compaction,
            store: opened.kind,
            // Use normal thread priority, unlike a server, because a user is waiting for the command to finish.
            workers: WorkerThreads(count: settings.roles.compactor.concurrency),
            retention: Retention(policy: { limitsInForce.retention(of: $0) }, now: SystemClock.now),
            retentionSupport: .parsing(store: database.retention, onEvent: onRetention),
            deletions: DeletionSupport.parsing(storeSamples: nil),
            now: SystemClock.now,
            onEvent: onEvent
        )
    }
}
