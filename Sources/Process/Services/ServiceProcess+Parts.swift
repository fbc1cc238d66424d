internal import ClusterInterface
internal import ClusterMembership
internal import ClusterTransport
internal import CoreMetrics
internal import Distribution
internal import HashRing
internal import Ingestion
internal import LocalFiles
internal import Logging
internal import MetricsModel
internal import PrometheusAPI
internal import Querying
internal import RemoteWrite
internal import ServiceLifecycle
internal import ServiceSupport
internal import StorageSchema

/// The parts that several roles have, made from the settings.
extension ServiceProcess {
    /// How often to look for windows that are due: every 30 s, or 24 times in a window if that is more often.
    var flushInterval: Duration {
        min(.seconds(30), .milliseconds(settings.ingestion.blockDuration) / 24)
    }

    /// How long the process may take to stop: the delay, and then time for the requests that are under way.
    var shutdownBound: Duration { settings.http.drainDelay + .seconds(30) }
    /// An ingester needs more time, because it also flushes everything.
    static let ingesterShutdownBound = Duration.seconds(1200)

    static var coreCount: Int { SystemCores.count }

    private var distributorSettings: DistributorSettings {
        var result = settings.distributor
        result.replicationFactor = settings.ring.replicationFactor
        return result
    }

    private var haTrackerSettings: HATrackerSettings {
        var result = settings.haTracker
        result.jitterSeed = .random(in: .min ... .max)
        return result
    }

    /// A distributor with HA deduplication, and the service that shares its elections with other distributors.
    func distributor(
        _ store: Store,
        ring: any RingView
    ) -> (distributor: Distributor, tracking: HATrackerService) {
        let distributor = Distributor(
            settings: distributorSettings,
            ring: ring,
            tracker: HATracker(store: store.kind, settings: haTrackerSettings),
            executors: threads.executorBesideOthers
        )
        let tracking = HATrackerService(
            distributor: distributor,
            settings: settings.haTracker,
            logger: logger
        )
        return (distributor, tracking)
    }

    /// A distributor for samples of this process, which no HA replica sends.
    func distributor(to ring: any RingView) -> Distributor {
        Distributor(
            settings: distributorSettings,
            ring: ring,
            executors: threads.executorBesideOthers
        )
    }

    var transport: TransportSettings {
        var result = TransportSettings()
        result.writeTimeout = settings.write.timeout
        result.readTimeout = .milliseconds(settings.querying.timeout)
        result.security = security.transport
        return result
    }

    /// How long samples of each tenant are kept.
    var retention: Retention {
        Retention(now: WallClock.milliseconds) { [limits] in limits.retention(of: $0) }
    }

    /// - Parameter directory: Finds the ingesters that may have samples.
    func compaction(
        _ store: Store,
        _ directory: any IngesterDirectory
    ) -> CompactionService {
        CompactionService(
            settings,
            store: store,
            retention: retention,
            deletions: .parsing { [ring = store.kind] in
                try await directory.storeSamples(of: $0, on: ring)
            },
            logger: logger
        )
    }

    var membership: MembershipSettings {
        var result = MembershipSettings()
        result.replicationFactor = settings.ring.replicationFactor
        result.heartbeatInterval = settings.ring.heartbeatInterval
        result.heartbeatTimeout = settings.ring.heartbeatTimeout
        result.pollInterval = settings.ring.pollInterval
        result.limitsInterval = settings.overrides.reloadInterval
        return result
    }

    var tenantShards: TenantShards {
        TenantShards(
            limits.table,
            isRead: { [limits] in limits.isStoreRead },
            settings: membership,
            clock: SystemClock()
        )
    }

    /// The ring for a process that calls ingesters: for writes and for reads.
    func ring(_ store: Store, _ pool: IngesterClientPool) -> (TenantTargets, RingWatch) {
        let shards = tenantShards
        let client: @Sendable (RingMember) -> any IngesterClient = { member in
            do {
                return try pool.client(for: IngesterClientPool.Target(member))
            } catch {
                return UnreachableIngester(reason: "\(error)")
            }
        }
        let targets = TenantTargets(
            WriteTargets(ring: HashRing(members: [], isHealthy: { _ in false }), client: client),
            replicationFactor: settings.ring.replicationFactor,
            size: shards.writtenSize
        )
        let report = RingReport(readiness: readiness, logger: logger)
        let states = RingMetrics()
        let protection = security.protection
        let watch = RingWatch(
            store: store.kind,
            settings: membership,
            shards: shards,
            clock: SystemClock(),
            departed: { try await store.kind.departedMembers() },
            client: client
        )
        watch.observe { event in
            report.note(event)
            guard case .read(let observed, let movesSeries) = event else { return }
            pool.retain(only: Set(observed.members.map(IngesterClientPool.Target.init)))
            if movesSeries { targets.replace(WriteTargets(ring: observed.ring, client: client)) }
            states.record(observed.shownMembers)
            if let protection { readiness.set(RPCSecurity.condition, protection(observed.members)) }
        }
        readiness.set(RingReport.condition, .notReady(reason: "the ring has not been read yet"))
        return (targets, watch)
    }

    func operations(_ title: String) -> OperationsAPI {
        OperationsAPI(
            title: title,
            sources: telemetry.operations(configuration, limits: limits, readiness: readiness)
        )
    }

    func ringAPI(_ watch: RingWatch, _ store: Store) -> RingAPI {
        let (ring, timeout) = (store.kind, settings.ring.heartbeatTimeout.milliseconds)
        let copies = settings.ring.replicationFactor
        return RingAPI(
            members: { watch.members },
            forget: { instance, force in
                try await ring.forget(
                    instance,
                    heartbeatTimeout: timeout,
                    replicationFactor: copies,
                    force: force
                ) { try await ring.record(DataLoss(removing: $0, at: WallClock.milliseconds())) }
            },
            now: WallClock.milliseconds
        )
    }

    func statisticsAPI(_ watch: RingWatch) -> TenantStatisticsAPI {
        TenantStatisticsAPI(replicationFactor: settings.ring.replicationFactor) {
            await watch.statistics(of: $0)
        }
    }

    func pushAPI(_ distributor: Distributor) -> PushAPI {
        PushAPI(
            distributor: distributor,
            limits: limits.table,
            maximumBodySize: settings.write.maximumRequestSize,
            now: WallClock.milliseconds
        )
    }

    func queryAPI(
        _ directory: any IngesterDirectory,
        _ store: Store,
        _ losses: LossCopy,
        _ deletionCopy: DeletionCopy? = nil
    ) throws -> QueryAPI {
        var querying = settings.querying
        querying.limits = limits.table
        querying.losses = losses
        querying.executors = threads.executorBesideOthers
        querying.now = WallClock.milliseconds
        querying.retention = Retention(now: WallClock.milliseconds) { [limits] in
            let lookback = limits.table.limits(for: $0).maxQueryLookbackMilliseconds
            return [limits.retention(of: $0), lookback].filter { $0 > 0 }.min() ?? 0
        }
        querying.onFinished = SlowQueryLog(settings.querier.slowQuery, logger).note
        querying.maximumParked = Self.parkedThreads
        let workers = WorkerThreads(count: Self.coreCount, spare: Self.parkedThreads)
        return QueryAPI(
            querier: Querier(
                settings: querying,
                directory: directory,
                store: store.queriedBlocks,
                nearby: try diskCache(),
                deletions: store.kind,
                deletionCopy: deletionCopy,
                workers: workers,
                evaluationWorkers: workers
            ),
            limits: limits.table,
            version: BuildInformation.version,
            spoolDirectory: settings.data.directory,
            now: WallClock.milliseconds
        )
    }

    /// The losses of samples that queries warn of.
    func lossWatch(_ store: Store) -> LossWatch {
        let interval = settings.ring.pollInterval
        // Ingesters that have recorded a loss wait for two intervals before they answer again.
        let copy = LossCopy(
            store: store.kind,
            maximumAge: (interval * 1.5).milliseconds,
            revision: { [failover = store.failover] in failover?.revision ?? 0 },
            uptime: { SystemClock().uptime }
        )
        let hasIngester = configuration.executable != .querier
        return LossWatch(
            copy: copy,
            store: store.kind,
            file: hasIngester ? LossFile(directory: settings.data.directory) : nil,
            interval: interval,
            logger: logger
        )
    }

    func gapWatch(of node: IngesterNode, _ store: Store) -> LogGapWatch {
        LogGapWatch(
            instance: settings.ring.instanceID,
            logID: node.identity.id,
            isLogComplete: node.identity.initial.isComplete,
            logStamp: { node.identity.state.stamp },
            settings: membership,
            writeTimeout: settings.write.timeout,
            limits: limits.table,
            losses: store.kind,
            clock: SystemClock(),
            onEvent: LogGapReport(file: node.identity, keeper: node.keeper, logger: logger).note
        )
    }

    func catalogAPI(_ store: Store) -> CatalogAPI {
        CatalogAPI(
            catalog: store.kind,
            spoolDirectory: settings.data.directory,
            now: WallClock.milliseconds
        )
    }

    /// Enough for 15 tenants with heavy queries at the same time.
    private static let parkedThreads = 30

    /// The API that shows tenants their limits.
    var limitsAPI: LimitsAPI {
        LimitsAPI { [limits] tenant, onlyOverrides in
            let overrides = limits.overrides
            return LimitsAPI.Shown(
                overrides.values(of: tenant.name, onlyOverrides: onlyOverrides).map {
                    LimitsAPI.Limit(
                        $0.name,
                        LimitsAPI.Limit.Value($0.value),
                        source: $0.source.rawValue,
                        isChangeable: overrides.isAllowed($0.name)
                    )
                },
                version: overrides.storedVersion(of: tenant.name)
            )
        }
    }

    /// The API that changes limits of tenants while the process runs.
    func overridesAPI(_ store: Store, _ stored: StoredOverrides) -> OverridesAPI {
        OverridesAPI(
            editor: OverridesEditor(
                store: store.kind,
                overrides: { [limits] in limits.overrides },
                onWrite: { stored.take($0) }
            )
        )
    }

    /// The web interface; nil if it is off.
    var webAPI: WebAPI? {
        guard settings.ui.isEnabled else { return nil }
        let facts = WebAPI.Facts(
            version: BuildInformation.version,
            authentication: settings.auth.mode.rawValue,
            traceLink: settings.ui.traceLink,
            takesWrites: configuration.executable == .engram,
            replicationFactor: settings.ring.replicationFactor
        )
        return WebAPI(facts: facts, directory: settings.ui.directory) { [ignoredTenants] in
            ignoredTenants.names
        }
    }

    /// The cache of blocks on the local disk; nil if it is off.
    private func diskCache() throws -> BlockFileCache? {
        guard settings.querier.diskCacheSize > 0 else { return nil }
        return try BlockFileCache(
            directory: settings.data.directory + "/block-cache",
            limit: settings.querier.diskCacheSize
        )
    }

    /// The HTTP server, and the service that delays its stop.
    ///
    /// - Parameter announcing: Whether to print the first steps of a user once the server listens.
    func server(_ parts: HTTPServer.Parts, announcing: Bool = false) -> [any Service] {
        let listen = settings.http.listen
        let log = logger
        let (scheme, needsToken) = (settings.http.scheme, settings.auth.mode == .token)
        let server = HTTPServer(
            parts: parts,
            authentication: authentication,
            host: listen.host,
            port: listen.port,
            hosts: HostPolicy(names: settings.http.hostNames, isLocal: listen.isLoopback),
            corsOrigins: settings.http.corsOrigins,
            ignoredTenants: ignoredTenants,
            allowsFederation: settings.querier.allowsFederation,
            isStopping: { [readiness] in readiness.isStopping },
            protect: httpIdentity.map { $0.protectAccepted },
            logger: log,
            onListening: { port in
                log.info("listening", metadata: ["address": "\(listen.host):\(port)"])
                if announcing {
                    let host = listen.host == "0.0.0.0" ? "127.0.0.1" : listen.host
                    Announcement.write(url: "\(scheme)://\(host):\(port)", needsToken: needsToken)
                }
            }
        )
        return [server, StopAnnouncement(readiness: readiness, delay: settings.http.drainDelay)]
    }

    private var authentication: Authentication {
        switch settings.auth.mode {
        case .none: .none(.anonymous)
        case .header: .header
        case .token: .token(TokenAuthentication(accessTokens, mesh: settings.auth.mesh))
        }
    }
}

extension IngesterClientPool.Target {
    fileprivate init(_ member: RingMember) {
        self.init(member.address, identity: IngesterIdentity(member))
    }
}
