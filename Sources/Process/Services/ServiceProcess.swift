internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import ClusterTransport
internal import ConfigurationText
internal import Credentials
internal import Foundation
internal import Glibc
internal import Limits
internal import Logging
internal import Machine
internal import PostgresStorage
internal import PrometheusAPI
internal import Querying
internal import Scheduling
internal import ServerAssembly
internal import ServiceLifecycle
internal import Settings
internal import StorageSchema
internal import Telemetry
internal import TraceSending

/// One process: the services of its role, wired as the configuration says.
///
/// This file has what all roles share; each role has a file of its own.
struct ServiceProcess {
    let configuration: LoadedConfiguration
    let telemetry: ProcessTelemetry
    let security: RPCSecurity
    /// The certificate of the HTTP server; nil without TLS.
    let httpIdentity: TransportIdentity?
    let store: Store
    let assembly: ServerBuilder
    /// The keys for JSON Web Tokens; nil if there are none.
    let keySet: KeySetWatch?
    let accessTokens: AccessTokenRegister
    let ignoredTenants: IgnoredTenants
    /// A source that writes samples in place of clients; only `engram` has one.
    var feed: (any SampleFeed)?
    let fileLimit = FileLimit.raise()
    private let reloadSignal = ReloadSignal()

    var settings: ServiceSettings { configuration.settings }
    var builder: RoleBuilder { assembly.roles }
    var readiness: Readiness { assembly.readiness }
    var limits: LimitsInForce { assembly.limits }
    var storedOverrides: StoredOverrides { assembly.storedOverrides }
    var logger: Logger { telemetry.logger }

    /// Reads the TLS files, and opens the store.
    init(_ configuration: LoadedConfiguration, telemetry: ProcessTelemetry) throws {
        let (settings, logger) = (configuration.settings, telemetry.logger)
        self.configuration = configuration
        self.telemetry = telemetry
        security = try RPCSecurity(configuration, logger: logger)
        httpIdentity = try TransportIdentity.http(configuration, logger: logger)
        keySet = KeySetWatch(settings.auth, logger: logger)
        accessTokens = AccessTokenRegister(webTokens: keySet?.verifier, logger: logger)
        ignoredTenants = IgnoredTenants(logger: logger)
        logger.info(
            "starting",
            metadata: [
                "version": "\(BuildInformation.version)", "commit": "\(BuildInformation.commit)",
                "cores": "\(settings.roles.resources.cores)",
                "memory": "\(settings.roles.resources.memory >> 20) MiB",
                "open_files": "\(fileLimit.count)",
            ]
        )
        for warning in configuration.warnings {
            logger.warning("check the configuration", metadata: ["warning": "\(warning)"])
        }
        try DataDirectory.create(settings, for: configuration.executable)
        store = try Store(of: configuration.executable, settings, logger: logger)
        let readsBlocks = [.engram, .querier].contains(configuration.executable)
        assembly = ServerBuilder(
            settings.roles,
            overrides: configuration.overrides,
            store: store.kind,
            bucket: readsBlocks ? try settings.objects.client(logger: logger) : nil,
            moving: settings.objects.moving,
            copies: DataDirectory.storeCopies(
                settings,
                of: configuration.executable,
                logger: logger
            ),
            environment: .machine(directory: settings.roles.directory),
            logger: logger
        )
    }

    /// Runs until a signal or a failure ends the process.
    func run() async throws -> ExitCode {
        if configuration.executable != .distributor {
            telemetry.registry.addCollector(ProcessMetrics.disk(of: settings.roles.directory))
        }
        telemetry.registry.addCollector(builder.ledger.collectMetrics)
        try ResidentMemory.watch(limit: settings.roles.resources.memory) {
            [ledger = builder.ledger] in
            ledger.note(residentSize: $0)
        }
        let shared = try await sharedServices()
        let code =
            switch configuration.executable {
            case .engram: try await runSingle(after: shared)
            case .distributor: await runDistributor(after: shared)
            case .ingester: try await runIngester(after: shared)
            case .querier: try await runQuerier(after: shared)
            }
        await store.close()
        return code
    }

    /// Runs services; they stop in reverse order.
    ///
    /// - Parameter shutdownBound: The time limit for the shutdown; by default `http.drainDelay` plus 30 s for in-flight
    ///   requests.
    func run(_ services: [any Service], shutdownBound: Duration? = nil) async -> ExitCode {
        await ServiceRunner.run(
            services,
            logger: logger,
            shutdownBound: shutdownBound ?? settings.http.drainDelay + .seconds(30)
        )
    }

    /// The role and address that this process announces to other processes.
    func known(as role: KnownProcess.Role) -> KnownProcess {
        KnownProcess(
            role,
            address: settings.http.listen.reachable().description,
            scheme: settings.http.scheme
        )
    }

    /// The services that reload files and credentials, and prepare the store.
    private func sharedServices() async throws -> [any Service] {
        let hangups = HangupService(logger: logger) { [reloadSignal, keySet, feed] in
            // A demo has nothing to reload. It stops on SIGHUP instead, so that it ends when its terminal is closed.
            if feed != nil { kill(getpid(), SIGTERM) }
            reloadSignal.send()
            keySet?.reload()
        }
        var services: [any Service] = [hangups]
        // The span sender stops after the roles, so that it sends the spans of the last flush.
        if let sender = telemetry.spanSender(configuration) { services.append(sender) }
        if !settings.overrides.file.isEmpty { services.append(overridesWatch) }
        if let watch = security.watch { services.append(watch) }
        if let httpIdentity {
            services.append(IdentityWatch(identity: httpIdentity, logger: logger))
        }
        let tokens =
            settings.auth.mode == .token
            ? accessTokens.watch(store.kind, copies: builder.copies) : nil
        tokens?.remember(in: DataDirectory.failoverState(settings, of: configuration.executable))
        if let tokens { services.append(tokens) }
        if let keySet {
            keySet.holdUntilFirstRead(readiness)
            await keySet.prepare()
            services.append(keySet)
        }
        services += try await prepareStore { [storedOverrides] in
            await storedOverrides.poll()
            await tokens?.poll()
        }
        if let failover = store.failover { services.append(failover) }
        return services
    }

    /// Prepares the schema at once for SQLite; for PostgreSQL, returns the service that prepares it later.
    ///
    /// - Parameter readState: Reads limits and tokens; it is called before the process is ready.
    private func prepareStore(
        readState: @escaping @Sendable () async -> Void
    ) async throws -> [any Service] {
        let migrating = settings.store.migrateAtStart
        if case .sqlite = settings.store.url {
            try await store.prepare(migrating: migrating, logger: logger)
            await readState()
            return []
        }
        // A database server may be unavailable for a long time. Meanwhile the process answers probes and signals.
        readiness.set(StoreService.condition, .notReady(reason: "waiting for the store"))
        if migrating { store.expectMigration() }
        let name =
            "\(settings.roles.instanceID):\(URL(fileURLWithPath: settings.roles.directory).path)"
        let use = SingleUse(
            store: store.kind,
            singleName: configuration.executable == .engram ? name : nil
        )
        try await use.checkIfStoreAnswers()
        return [
            StoreService(
                store: store,
                migrating: migrating,
                use: use,
                readState: readState,
                hasState: { [limits] in limits.isStoreRead },
                readiness: readiness,
                logger: logger
            )
        ]
    }

    private var overridesWatch: some Service {
        OverridesWatch(
            settings.overrides,
            first: configuration.overrides,
            isStrategySet: configuration.isStrategySet,
            clock: ContinuousClock(),
            signal: reloadSignal,
            now: SystemClock.now,
            logger: logger,
            onChecked: { [limits] in limits.isFileValid = $0 },
            apply: limits.apply
        )
    }
}
