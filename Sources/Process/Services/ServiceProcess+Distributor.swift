internal import Assembly
internal import ConfigurationText
internal import Distribution
internal import Machine
internal import PrometheusAPI
internal import ServerAssembly
internal import ServiceLifecycle
internal import Settings
internal import StorageSchema
internal import Telemetry

extension ServiceProcess {
    /// Runs `engram-distributor`.
    func runDistributor(after shared: [any Service]) async -> ExitCode {
        let clients = ingesterClients()
        let node = RingDistributor(assembly, as: known(as: .distributor), transport: clients)

        var parts = parts(title: "Engram distributor")
        addWrites(to: &parts, node.distributor)
        parts.ring = ringAPI(node.watch)
        reportConnections(of: node.watch)
        parts.statistics = statisticsAPI(node.watch)

        var services = shared + assembly.storeServices() + [clients] + node.services
        services.append(
            ShardComparison(of: node.watch, assembly.roles, holders: store.kind.leaseHolders)
        )
        return await run(services + server(parts))
    }
}
