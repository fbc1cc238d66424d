internal import Assembly
internal import ConfigurationText
internal import Distribution
internal import Machine
internal import PrometheusAPI
internal import ServiceLifecycle
internal import Settings
internal import StorageSchema
internal import Telemetry

extension ServiceProcess {
    /// Runs `engram-distributor`.
    func runDistributor(after shared: [any Service]) async -> ExitCode {
        let ring = ring()
        let (distributor, distributing) = builder.distributor(to: ring.targets)
        readiness.follow(IngesterReach.condition) { IngesterReach.ofWrites(distributor) }
        telemetry.registry.addCollector(distributor.collectMetrics)

        var parts = parts(title: "Engram distributor")
        addWrites(to: &parts, distributor)
        parts.ring = ringAPI(ring.watch)
        parts.statistics = statisticsAPI(ring.watch)

        let counting = DistributorPresence(
            store: store.kind,
            settings: settings.roles.membership,
            name: DistributorPresence.name(at: settings.http.listen.reachable().description),
            logger: logger,
            onCount: { distributor.setDistributorCount($0) }
        )
        var services = shared + [presence(as: .distributor)] + ring.services
        services += [counting, builder.drain(of: distributor)]
        return await run(services + distributing + server(parts))
    }
}
