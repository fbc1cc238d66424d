internal import Assembly
internal import Compaction
internal import ConfigurationText
internal import Limits
internal import Machine
internal import MetricsModel
internal import PostgresStorage
internal import PrometheusAPI
internal import Querying
internal import ServerAssembly
internal import ServiceLifecycle
internal import Settings
internal import Telemetry

extension ServiceProcess {
    /// Runs `engram`, which has all roles.
    func runSingle(after shared: [any Service]) async throws -> ExitCode {
        let node = try SingleNode(builder, store: store.kind, readiness: readiness)
        telemetry.registry.addCollector(node.ingester.collectMetrics)
        let sources = try ruleSources()
        let (ruler, rules) = ruleSetup(sources).ruler(
            in: assembly,
            querier: node.querier,
            writer: node.writer
        )

        var parts = parts(title: "Engram")
        addWrites(to: &parts, node.distributor)
        addQueries(to: &parts, node.querier, sources, ruler)
        parts.ingester = IngesterAPI(ingester: node.ingester, control: nil)
        parts.ring = RingAPI(members: { [node.member] }, forget: nil, now: SystemClock.now)
        let statistics = TenantStatisticsAPI(replicationFactor: 1, statistics: node.statistics)
        parts.statistics = statistics
        parts.compactor = CompactorAPI { node.compactor.status }

        var services = shared + assembly.storeServices(hasChecked: node.hasChecked)
        services += node.services + assembly.bucketServices(compacts: true)
        if settings.telemetry.selfMonitoringInterval > .zero {
            // If the server listens on a wildcard address, use the instance name as the host in the `instance` label,
            // because the name of a pod outlives its IP address.
            var instance = settings.http.listen
            if instance.isWildcard { instance.host = settings.roles.instanceID }
            services.append(
                SelfMonitoring(
                    writer: node.writer,
                    registry: telemetry.registry,
                    tenant: try TenantID(settings.telemetry.selfMonitoringTenant),
                    instance: instance.description,
                    interval: settings.telemetry.selfMonitoringInterval,
                    clock: builder.clock,
                    logger: logger
                )
            )
        }
        let announcement = Announcement(readiness: readiness, text: greeting)
        services += server(parts, announcement: announcement) + node.replay
        if let feed {
            services.append(
                FeedService(feed, to: node.distributor, limits: limits.table, readiness: readiness)
            )
        }
        let recording = recordingService(sources, node.querier, node.writer, statistics)
        let code = await run(services + rules + [recording, announcement])
        await node.close()
        return code
    }

    private var greeting: @Sendable (_ url: String) -> String {
        { [feed, settings] url in
            let own = settings.telemetry
            return feed?.greeting(url: url)
                ?? Announcement.firstSteps(
                    url: url,
                    hasPages: settings.ui.isEnabled,
                    authentication: settings.auth.mode,
                    ownTenant: own.selfMonitoringInterval > .zero ? own.selfMonitoringTenant : nil
                )
        }
    }
}
