internal import Assembly
internal import ClusterMembership
internal import ClusterTransport
internal import ConfigurationText
internal import HashRing
internal import Ingestion
internal import Machine
internal import PrometheusAPI
internal import Scheduling
internal import ServerAssembly
internal import ServiceLifecycle
internal import Settings
internal import Telemetry

extension ServiceProcess {
    /// The time that an ingester gets to shut down; it is long because the ingester flushes all samples.
    private static let shutdownBound = Duration.seconds(1200)

    /// Runs `engram-ingester`.
    func runIngester(after shared: [any Service]) async throws -> ExitCode {
        let calls = settings.ring.advertise ?? settings.rpc.listen
        var pages = settings.http.listen
        if pages.isWildcard { pages.host = calls.host }
        let member = RingMember(
            instance: settings.roles.instanceID,
            address: calls.description,
            httpAddress: "\(settings.http.scheme)://\(pages)",
            zone: settings.ring.zone,
            state: .pending,
            tokens: []
        )
        let node = try RingIngester(builder, member: member, readiness: readiness)
        telemetry.registry.addCollector(node.ingester.collectMetrics)
        let rpc = try IngesterServer(
            ingester: node.ingester,
            admission: node.gaps,
            positions: store.positions,
            executors: builder.executors,
            shortWorkExecutors: builder.shortWorkExecutors,
            accounts: node.ingester.answerAccount,
            address: settings.rpc.listen.bound().description,
            settings: transport
        )

        var parts = parts(title: "Engram ingester")
        parts.ingester = IngesterAPI(
            ingester: node.ingester,
            control: IngesterAPI.Control(
                isReadOnly: { node.control.wantsReadOnly },
                setReadOnly: { try node.control.setReadOnly($0) },
                leave: { await node.control.leave() }
            )
        )
        parts.ring = ringAPI(node.watch)

        var services = shared + assembly.storeServices() + node.services + server(parts)
        services.append(StrayWriteWatch(of: node, builder))
        services.append(
            RPCService(
                server: rpc.server,
                address: settings.rpc.listen.description,
                key: "rpc.listen"
            )
        )
        let bound = Self.shutdownBound + settings.roles.membership.leaveTimeout
        let code = await run(services + node.life, shutdownBound: bound)
        node.close()
        return code
    }
}
