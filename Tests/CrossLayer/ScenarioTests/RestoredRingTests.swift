import Assembly
import ClusterInterface
import Testing

@testable import ClusterSimulation

/// The database goes back to a time before some ingesters joined.
@Suite struct RestoredRingTests {
    @Test func `queries miss neither blocks nor memory of newcomers that still run`() throws {
        try Scenario.play { scenario in
            let standby = scenario.database.copy()
            let newcomers = try scenario.scaleUp()
            #expect(scenario.flush())
            scenario.wait(10)
            // The queriers read the earlier ring before the newcomers register again.
            for newcomer in newcomers {
                scenario.cluster.network.cut(from: newcomer.name, to: "database", true)
            }
            standby()
            scenario.database.startServer(clockError: 0)
            scenario.wait(10)
            scenario.cluster.network.mendAll()
            scenario.queryOften(for: 30)
            #expect(newcomers.allSatisfy { $0.isServing })
            try scenario.withoutFailures { scenario.wait(10) }
        }
    }

    @Test(arguments: [false, true])
    func `the blocks of newcomers that have left again are reported as lost`(
        isPowerLost: Bool
    ) throws {
        try Scenario.play { scenario in
            let backup = scenario.database.copy()
            for newcomer in try scenario.scaleUp() {
                newcomer.leave()
                try scenario.wait { !newcomer.isRunning }
            }
            let first = scenario.ingesters.prefix(3)
            if isPowerLost {
                for ingester in first { ingester.crash() }
                for querier in scenario.cluster.queriers { scenario.cluster.restart(querier.name) }
            }
            backup()
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = true
            for ingester in first { ingester.start() }
            scenario.queryOften(for: 60)
            #expect(scenario.cluster.figures[.lossWarning] > 0)

            // A later term does not list them again.
            scenario.database.stopServer()
            scenario.database.startServer(clockError: 0)
            scenario.wait(5)
            #expect(scenario.database.unchecked.isEmpty)
        }
    }

    @Test func `queries wait for newcomers that have crashed`() throws {
        try Scenario.play { scenario in
            let standby = scenario.database.copy()
            let newcomers = try scenario.scaleUp()
            for newcomer in newcomers { newcomer.crash() }
            standby()
            scenario.database.startServer(clockError: 0)
            scenario.wait(15)
            #expect(scenario.query() == [false, false])
            for newcomer in newcomers { newcomer.start() }
            scenario.queryOften(for: 30)
        }
    }

    @Test func `a backup of the stopped cluster is restored while it runs`() throws {
        try Scenario.play { scenario in
            for ingester in scenario.ingesters { ingester.terminate() }
            try scenario.wait(atMost: 400) { !scenario.ingesters.contains { $0.isRunning } }
            #expect(scenario.ring.isEmpty)
            let backup = scenario.database.copy()
            for ingester in scenario.ingesters { ingester.start() }
            try scenario.waitUntilReady()
            scenario.wait(15)
            #expect(scenario.flush())
            scenario.wait(5)
            backup()
            scenario.database.startServer(clockError: 0)
            scenario.queryOften(for: 30)
        }
    }
}

extension Scenario {
    /// Adds an ingester to each zone, and lets only these take samples for a while.
    fileprivate func scaleUp() throws -> [IngesterMachine] {
        let (first, newcomers) = (ingesters, (0..<3).map { _ in cluster.addMachine() })
        for newcomer in newcomers { newcomer.start() }
        try waitUntilReady()
        for ingester in first { ingester.setReadOnly(true) }
        wait(20)
        for ingester in first { ingester.setReadOnly(false) }
        wait(10)
        return newcomers
    }

    /// Queries every second; a query may fail, but not lack samples without a warning.
    fileprivate func queryOften(for seconds: Int64) {
        let end = cluster.simulator.wallClock + seconds * 1000
        while cluster.simulator.wallClock < end, cluster.failures.isEmpty {
            _ = query()
            wait(1)
        }
    }
}
