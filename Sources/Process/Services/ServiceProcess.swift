internal import ClusterInterface
internal import ClusterMembership
internal import ClusterTransport
internal import Compaction
internal import CoreMetrics
internal import Distribution
internal import HashRing
internal import Ingestion
internal import Logging
internal import MetricsModel
internal import PrometheusAPI
internal import Querying
internal import RemoteWrite
internal import ServiceLifecycle
internal import ServiceSupport

/// One process: the services of its role, wired as the configuration says.
struct ServiceProcess {
    let configuration: LoadedConfiguration
    let telemetry: Telemetry
    let security: RPCSecurity
    /// The certificate of the HTTP server; nil without TLS.
    let httpIdentity: TransportIdentity?
    let readiness = Readiness()
    let limits: LimitsInForce
    /// Run what requests of tenants need.
    let threads: TenantThreads
    /// The keys for JSON Web Tokens; nil if there are none.
    let keySet: KeySetWatch?
    let accessTokens: AccessTokenRegister
    let ignoredTenants: IgnoredTenants

    var settings: ServiceSettings { configuration.settings }
    var logger: Logger { telemetry.logger }

    init(
        configuration: LoadedConfiguration,
        telemetry: Telemetry,
        security: RPCSecurity,
        httpIdentity: TransportIdentity?
    ) {
        self.configuration = configuration
        self.telemetry = telemetry
        self.security = security
        self.httpIdentity = httpIdentity
        limits = LimitsInForce(configuration.overrides)
        threads = TenantThreads(cores: Self.coreCount, limits: limits.table)
        keySet = KeySetWatch(configuration.settings.auth, logger: telemetry.logger)
        accessTokens = AccessTokenRegister(webTokens: keySet?.verifier, logger: telemetry.logger)
        ignoredTenants = IgnoredTenants(logger: telemetry.logger)
    }

    /// Runs until a signal or a failure ends the process.
    func run() async throws -> ExitCode {
        logger.info("starting", metadata: ["version": "\(BuildInformation.version)"])
        for warning in configuration.warnings {
            logger.warning("check the configuration", metadata: ["warning": "\(warning)"])
        }
        try DataDirectory.create(settings, for: configuration.executable)
        if configuration.executable != .distributor {
            telemetry.registry.addCollector(ProcessMetrics.disk(of: settings.data.directory))
        }
        let store = try Store(of: configuration.executable, settings, logger: logger)
        var services: [any Service] = []
        if !settings.overrides.file.isEmpty { services.append(overridesWatch()) }
        let stored = StoredOverrides(
            store: store.kind,
            limits: limits,
            interval: settings.overrides.reloadInterval,
            logger: logger
        )
        if let watch = security.watch { services.append(watch) }
        if let httpIdentity {
            services.append(IdentityWatch(identity: httpIdentity, logger: logger))
        }
        let tokens = settings.auth.mode == .token ? accessTokens.watch(store.kind) : nil
        if DataDirectory.isUsed(settings, by: configuration.executable) {
            tokens?.remember(in: settings.data.directory)
        }
        if let tokens { services.append(tokens) }
        if let keySet {
            await keySet.prepare()
            services.append(keySet)
        }
        if case .sqlite = settings.store.url {
            try await store.prepare(migrating: settings.store.migrateAtStart, logger: logger)
            await stored.poll()
            await tokens?.poll()
        } else {
            // A database may be unavailable for a long time. Meanwhile the process answers probes and signals.
            readiness.set(StoreService.condition, .notReady(reason: "waiting for the store"))
            if settings.store.migrateAtStart { store.expectMigration() }
            services.append(
                storeService(store) {
                    await stored.poll()
                    await tokens?.poll()
                }
            )
        }
        services += [stored, watch(store)]
        if let presence = ProcessPresence(configuration, store: store.kind, logger: logger) {
            services.append(presence)
        }
        if let failover = store.failover { services.append(failover) }
        let code: ExitCode
        switch configuration.executable {
        case .engram: code = try await runSingle(store, stored, services)
        case .distributor: code = await runDistributor(store, services)
        case .ingester: code = try await runIngester(store, services)
        case .querier: code = try await runQuerier(store, stored, services)
        }
        await store.close()
        return code
    }

    private func runSingle(
        _ store: Store,
        _ stored: StoredOverrides,
        _ first: [any Service]
    ) async throws -> ExitCode {
        let workers = WorkerThreads(count: Self.coreCount)
        let node = try ingesterNode(store, workers) { nil }
        let local = LocalIngester(node.ingester, instance: settings.ring.instanceID)
        let (distributor, tracking) = distributor(store, ring: local)
        addMetrics(of: node.ingester)
        node.ingester.setLife(.replaying)
        readiness.set(RingMemberService.condition, .notReady(reason: node.ingester.life.name))

        var parts = HTTPServer.Parts(operations: operations("Engram"))
        parts.push = pushAPI(distributor)
        parts.discards = DiscardsAPI(distributor: distributor)
        parts.haTracker = HATrackerAPI(distributor: distributor, now: WallClock.milliseconds)
        parts.limits = limitsAPI
        parts.overrides = overridesAPI(store, stored)
        let losses = lossWatch(store)
        let query = try queryAPI(local, store, losses.copy)
        parts.query = query
        parts.deletions = DeletionAPI(query, store: store.kind)
        let writer = TenantWriter(
            distributor: distributor,
            limits: limits.table,
            now: WallClock.milliseconds
        )
        let storedRules = storedRules(store)
        let (ruler, rules) = try ruler(query.evaluator, writer, storedRules, store)
        addRules(to: &parts, storedRules, ruler, store)
        parts.catalog = catalogAPI(store)
        parts.ingester = IngesterAPI(ingester: node.ingester, control: nil)
        let members = [ShownMember(local.member, isSilent: false)]
        parts.ring = RingAPI(members: { members }, forget: nil, now: WallClock.milliseconds)
        parts.statistics = TenantStatisticsAPI(replicationFactor: 1) {
            await local.statistics(of: $0)
        }
        parts.web = webAPI
        let compaction = compaction(store, local)
        parts.compactor = CompactorAPI { compaction.compactor.status }
        RingMetrics().record(members)
        store.failover?.wait(for: node.keeper)
        var services =
            first + node.keeping { true } + [
                losses, compaction, tracking, addMetrics(of: distributor),
            ]
        services.append(
            FlushService(
                ingester: node.ingester,
                interval: flushInterval,
                logger: logger
            )
        )
        services += [node.watch(readiness), node.checkpoints]
        if settings.telemetry.selfMonitoringInterval > .zero {
            services.append(
                SelfMonitoring(
                    writer: writer,
                    registry: telemetry.registry,
                    tenant: try TenantID(settings.telemetry.selfMonitoringTenant),
                    instance: settings.http.listen.description,
                    interval: settings.telemetry.selfMonitoringInterval,
                    logger: logger
                )
            )
        }
        services += server(parts, announcing: true)
        let record = SingleLogRecord(
            node: node,
            store: store.kind,
            losses: losses.copy,
            logger: logger
        )
        services.append(LogStampService(node: node, logger: logger) { record.isBegun })
        services.append(ReplayService(node: node, record: record, readiness: readiness))
        services += rules
        let code = await ServiceRunner.run(
            services,
            logger: logger,
            shutdownBound: shutdownBound
        )
        await record.note(isClosed: true)
        node.close()
        return code
    }

    private func runDistributor(_ store: Store, _ first: [any Service]) async -> ExitCode {
        let pool = clientPool(store)
        let (targets, watch) = ring(store, pool)
        let (distributor, tracking) = distributor(store, ring: targets)
        readiness.follow(IngesterReach.condition) { IngesterReach.ofWrites(distributor) }
        var parts = HTTPServer.Parts(
            operations: operations("Engram distributor")
        )
        parts.push = pushAPI(distributor)
        parts.discards = DiscardsAPI(distributor: distributor)
        parts.haTracker = HATrackerAPI(distributor: distributor, now: WallClock.milliseconds)
        parts.limits = limitsAPI
        parts.ring = ringAPI(watch, store)
        parts.statistics = statisticsAPI(watch)
        let presence = DistributorPresence(
            store: store.kind,
            settings: settings.ring,
            name: DistributorPresence.name(listening: settings.http.listen),
            logger: logger,
            onCount: { distributor.setDistributorCount($0) }
        )
        let services: [any Service] = [
            ClientPoolService(pool: pool), RingWatchService(watch: watch), presence,
            DrainService(distributor: distributor), tracking, addMetrics(of: distributor),
        ]
        return await ServiceRunner.run(
            first + services + server(parts),
            logger: logger,
            shutdownBound: shutdownBound
        )
    }

    private func runIngester(
        _ store: Store,
        _ first: [any Service]
    ) async throws -> ExitCode {
        let workers = WorkerThreads(count: Self.coreCount)
        let shards = tenantShards
        let watch = RingWatch(
            store: store.kind,
            settings: membership,
            shards: shards,
            clock: SystemClock()
        ) { _ in UnreachableIngester(reason: "ingesters do not call each other") }
        let report = RingReport(readiness: nil, logger: logger)
        let (instance, copies) = (settings.ring.instanceID, settings.ring.replicationFactor)
        let node = try ingesterNode(store, workers) {
            guard copies > 1 else { return nil }
            return FlushShare(ring: watch.ring, instance: instance) {
                shards.writers(of: $0, on: $1)
            }
        }
        let gaps = gapWatch(of: node, store)
        watch.observe { event in
            report.note(event)
            guard case .read(let observed, _) = event else { return }
            node.ingester.setRingShare(observed.share)
            gaps.take(observed)
        }
        let rpc = try IngesterServer(
            ingester: node.ingester,
            admission: gaps,
            positions: store.positions,
            executors: threads.executorBesideOthers,
            address: settings.rpc.listen.description,
            settings: transport
        )
        addMetrics(of: node.ingester)
        readiness.set(RingMemberService.condition, .notReady(reason: "reading the log"))
        var timing = RingMembership.Timing()
        timing.heartbeatMilliseconds = settings.ring.heartbeatInterval.milliseconds
        let member = RingMember(
            instance: settings.ring.instanceID,
            address: (settings.ring.advertise ?? settings.rpc.listen).description,
            httpAddress: "\(settings.http.scheme)://\(settings.http.listen)",
            zone: settings.ring.zone,
            state: .pending,
            tokens: []
        )
        let marker = ReadOnlyMarker(directory: settings.data.directory)
        let control = MemberControl(isReadOnly: marker.isSet) { try marker.set($0) }
        let lifecycle = MemberLifecycle(
            RingMembership(
                member: member,
                timing: timing,
                // A new seed for each start: ingesters that join at the same time must not choose the same tokens.
                tokenSeed: .random(in: .min ... .max)
            ),
            of: IngesterMember(node: node, gaps: gaps, readiness: readiness, logger: logger),
            control: control,
            gaps: gaps,
            store: store.kind,
            clock: SystemClock()
        )
        let life = RingMemberService(
            lifecycle: lifecycle,
            control: control,
            gaps: gaps,
            node: node,
            readiness: readiness,
            logger: logger
        )
        var parts = HTTPServer.Parts(operations: operations("Engram ingester"))
        parts.ingester = IngesterAPI(
            ingester: node.ingester,
            control: IngesterAPI.Control(
                isReadOnly: { control.wantsReadOnly },
                setReadOnly: { try control.setReadOnly($0) },
                leave: { await control.leave() }
            )
        )
        parts.ring = ringAPI(watch, store)
        var services = first + node.keeping { gaps.knowsPredecessor }
        services += [RingWatchService(watch: watch), lossWatch(store)]
        services += server(parts)
        services += [
            RPCService(server: rpc, address: settings.rpc.listen.description),
            FlushService(ingester: node.ingester, interval: flushInterval, logger: logger),
            node.watch(readiness),
            node.checkpoints,
            LogStampService(node: node, logger: logger) { gaps.knowsPredecessor },
            // Last, so that it stops first: it flushes and leaves while the rest still serves reads.
            life,
        ]
        let code = await ServiceRunner.run(
            services,
            logger: logger,
            shutdownBound: Self.ingesterShutdownBound
        )
        node.close()
        return code
    }

    private func runQuerier(
        _ store: Store,
        _ stored: StoredOverrides,
        _ first: [any Service]
    ) async throws -> ExitCode {
        let roles = settings.querier.roles
        let pool = clientPool(store)
        let (targets, watch) = ring(store, pool)
        var services = first + [ClientPoolService(pool: pool), RingWatchService(watch: watch)]
        var parts = HTTPServer.Parts(
            operations: operations("Engram querier")
        )
        parts.ring = ringAPI(watch, store)
        let losses = lossWatch(store)
        services.append(losses)
        var rules: [any Service] = []
        let answers = roles.contains(QuerierSettings.queryRole)
        let evaluates = roles.contains(QuerierSettings.rulesRole)
        if answers || evaluates {
            readiness.follow(IngesterReach.condition) { IngesterReach.ofReads(watch.readers()) }
            let copy = DeletionCopy()
            services.append(DeletionCopyService(copy: copy, store: store, logger: logger))
            let query = try queryAPI(watch, store, losses.copy, copy)
            let storedRules = storedRules(store)
            var ruler: Ruler?
            if evaluates {
                let shared = try sharedRuler(query.evaluator, targets, storedRules, store)
                (ruler, rules) = (shared.0, shared.1)
            }
            if answers {
                parts.query = query
                parts.statistics = statisticsAPI(watch)
                parts.deletions = DeletionAPI(query, store: store.kind)
                parts.catalog = catalogAPI(store)
                parts.limits = limitsAPI
                parts.overrides = overridesAPI(store, stored)
                parts.web = webAPI
                addRules(to: &parts, storedRules, ruler, store)
            }
        }
        if roles.contains(QuerierSettings.compactRole) {
            let compaction = compaction(store, watch)
            services.append(compaction)
            parts.compactor = CompactorAPI { compaction.compactor.status }
        }
        return await ServiceRunner.run(
            services + server(parts) + rules,
            logger: logger,
            shutdownBound: shutdownBound
        )
    }

    private func clientPool(_ store: Store) -> IngesterClientPool {
        IngesterClientPool(settings: transport, positions: store.positions, logger: logger)
    }

    private func ingesterNode(
        _ store: Store,
        _ workers: WorkerThreads,
        flushShare: @escaping @Sendable () -> FlushShare?
    ) throws -> IngesterNode {
        let node = try IngesterNode(
            settings,
            limits: limits.table,
            store: store.kind,
            workers: workers,
            flushShare: flushShare,
            logger: logger
        )
        node.readDeletions(from: store.kind)
        return node
    }

    private func overridesWatch() -> some Service {
        OverridesWatch(
            configuration,
            clock: ContinuousClock(),
            now: WallClock.milliseconds,
            logger: logger,
            apply: limits.apply
        )
    }

    /// - Parameter onPrepared: Called when the schema is ready, before the process is.
    private func storeService(
        _ store: Store,
        onPrepared: @escaping @Sendable () async -> Void
    ) -> StoreService {
        StoreService(
            store: store,
            migrating: settings.store.migrateAtStart,
            onPrepared: onPrepared,
            readiness: readiness,
            logger: logger
        )
    }
}
