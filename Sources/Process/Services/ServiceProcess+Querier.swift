internal import Assembly
internal import ClusterMembership
internal import Compaction
internal import Machine
internal import PrometheusAPI
internal import Querying
internal import Ruling
internal import ServerAssembly
internal import ServiceLifecycle
internal import Settings
internal import StorageSchema
internal import Telemetry

extension ServiceProcess {
    /// Runs `engram-querier`, which may answer queries, evaluate rules and compact.
    func runQuerier(after shared: [any Service]) async throws -> ExitCode {
        let answers = settings.roles.querier.roles.contains(QuerierSettings.queryRole)
        let (clients, sources) = (ingesterClients(), try ruleSources())
        let peers = answers ? peers() : nil
        let node = try RingQuerier(
            assembly,
            as: known(as: .querier),
            zone: settings.ring.zone,
            transport: clients,
            peers: peers,
            rules: ruleSetup(sources)
        )
        var services = shared + assembly.storeServices() + [clients] + node.services
        services.append(
            FlushRequestService(store.kind, ingesters: node.watch, clock: assembly.roles.clock)
        )
        services.append(
            ShardComparison(of: node.watch, assembly.roles, holders: store.kind.leaseHolders)
        )
        var parts = parts(title: "Engram querier")
        parts.ring = ringAPI(node.watch)
        reportConnections(of: node.watch)
        if answers, let querier = node.querier {
            if let peers { services += try sharing(querier, with: peers) }
            addQueries(to: &parts, querier, sources, node.ruler)
            parts.statistics = statisticsAPI(node.watch)
        }
        if let compactor = node.compactor { parts.compactor = CompactorAPI { compactor.status } }
        services += server(parts) + node.ruleServices
        if let querier = node.querier {
            services.append(
                recordingService(sources, querier, node.writer, statisticsAPI(node.watch))
            )
        }
        return await run(services)
    }
}
