internal import ClusterInterface
internal import MetricsModel
internal import Querying
internal import ServerAssembly

/// A querier as another one reaches it, over the simulated network.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class RemoteQuerier: QuerierClient, @unchecked Sendable {
    private let process: SimulatedProcess
    private let endpoint: Endpoint<RingQuerier>
    private let cluster: SimulatedCluster
    /// See ``PlantedBug/lostPartReplaced``.
    private var lastResult: [UInt8]?

    init(
        _ endpoint: Endpoint<RingQuerier>,
        from process: SimulatedProcess,
        in cluster: SimulatedCluster
    ) {
        self.endpoint = endpoint
        self.process = process
        self.cluster = cluster
    }

    var unreachableCause: String? { nil }

    func compute(_ part: [UInt8], for tenant: TenantID) async throws -> [UInt8] {
        do {
            let result = try await cluster.network.call(
                from: process,
                to: endpoint,
                within: .seconds(60)
            ) {
                try await $0.answering().partTaker.compute(part, for: tenant)
            }
            cluster.figures.partsDelivered += 1
            lastResult = result
            return result
        } catch {
            guard cluster.settings.plantedBug == .lostPartReplaced, let lastResult else {
                throw error
            }
            return lastResult
        }
    }
}
