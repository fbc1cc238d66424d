import ClusterInterface
import MetricsModel
import Testing

@testable import ClusterSimulation

/// An operator removes dead ingesters whose samples are not in blocks yet.
@Suite struct ForcedRemovalTests {
    /// Queriers poll the ring and the list of data losses at different times, so `delay` varies the time of removal.
    @Test(arguments: 0..<5 as Range<Int64>)
    func `no query lacks their samples without a warning`(delay: Int64) throws {
        try Scenario.play { scenario in
            let dead = scenario.ingesters
            for ingester in dead { ingester.crash() }
            for _ in dead { scenario.cluster.addMachine().start() }
            scenario.wait(90 + delay)
            scenario.cluster.mayRecordLoss = true
            let store = DatabaseClient(process: scenario.writer, cluster: scenario.cluster)
            let loss = DataLoss(
                tenant: nil,
                range: .init(start: 0, end: scenario.cluster.simulator.wallClock),
                cause: .ingestersRemoved
            )
            for instance in dead.map(\.instance) {
                let isRemoved = scenario.succeeds {
                    do {
                        _ = try await store.forget(
                            instance,
                            heartbeatTimeout: 60_000,
                            replicationFactor: 3,
                            force: true
                        ) { _ in try await store.record(loss) }
                        return true
                    } catch {
                        return false
                    }
                }
                #expect(isRemoved)
            }
            for _ in 0..<10 {
                _ = scenario.query()
                scenario.wait(1)
            }
            #expect(scenario.cluster.figures[.lossWarning] > 0)
        }
    }
}
