import Assembly
import ClusterInterface
import ClusterMembership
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
            standby(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.wait(10)
            scenario.cluster.network.healAll()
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
            backup(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = true
            for ingester in first { ingester.start() }
            scenario.queryOften(for: 60)
            #expect(scenario.cluster.figures[.lossWarning] > 0)

            // Another restart of the database begins a new term. The loss is already reported, so the database must not
            // list the newcomers again among the ingesters that have yet to check for lost blocks.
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
            standby(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.wait(15)
            #expect(scenario.query() == [false, false])
            for newcomer in newcomers { newcomer.start() }
            scenario.queryOften(for: 30)
        }
    }

    @Test func `a backup of the stopped cluster is restored while it runs`() throws {
        try Scenario.play { scenario in
            try scenario.restoreEmptyRing()
            scenario.queryOften(for: 30)
        }
    }

    @Test func `a leaving ingester removes the row of its earlier process`() throws {
        try Scenario.play { scenario in
            let (machine, backup) = (scenario.ingesters[0], scenario.database.copy())
            try scenario.restart(machine)
            machine.setReadOnly(true)
            scenario.wait(15)
            #expect(scenario.flush())
            scenario.database.stopServer()
            machine.leave()
            scenario.wait(30)
            #expect(machine.isRunning)

            backup(scenario.database)
            scenario.database.startServer(clockError: 0)
            try scenario.wait { !machine.isRunning }
            #expect(machine.hasLeft && !scenario.ring.contains(machine.instance))
            scenario.queryOften(for: 30)
        }
    }

    @Test func `queriers miss the ingesters of an empty ring by themselves`() throws {
        try Scenario.play { scenario in
            try scenario.restoreEmptyRing()
            for ingester in scenario.ingesters { ingester.crash() }
            scenario.wait(15)
            #expect(scenario.query() == [false, false])
            for ingester in scenario.ingesters { ingester.start() }
            scenario.queryOften(for: 30)
        }
    }

    @Test func `restarted queriers and distributors still miss the ingesters of an empty ring`()
        throws
    {
        try Scenario.play { scenario in
            try scenario.restoreEmptyRing()
            for ingester in scenario.ingesters { ingester.crash() }
            for name in scenario.cluster.serviceNames {
                scenario.cluster.servers[name]?.process.kill()
                scenario.cluster.start(name)
            }
            scenario.wait(15)
            let awaited = scenario.database.unchecked.filter(\.wentBack)
            #expect(awaited.count == 3)
            #expect(scenario.query() == [false, false])
            for ingester in scenario.ingesters { ingester.start() }
            scenario.queryOften(for: 30)
        }
    }

    @Test func `a query that waits until the ring is whole again does not answer by the empty one`()
        throws
    {
        // With these short intervals, the ring recovers before a waiting query gives up.
        let settings: @Sendable (inout RoleSettings) -> Void = {
            $0.membership.pollInterval = .milliseconds(500)
            $0.membership.heartbeatInterval = .seconds(2)
        }
        try Scenario.play(settings: settings) { scenario in
            try scenario.restoreEmptyRing()
            let client = scenario.client
            for number in 0..<20 {
                scenario.cluster.simulator.after(.milliseconds(200 * number)) {
                    client.process.spawn { _ = await client.query() }
                }
            }
            scenario.wait(15)
        }
    }
}

extension Scenario {
    /// Makes a backup of the stopped cluster, lets the cluster write and flush, and restores the backup.
    fileprivate func restoreEmptyRing() throws {
        for ingester in ingesters { ingester.terminate() }
        try wait(atMost: 400) { !ingesters.contains { $0.isRunning } }
        #expect(ring.isEmpty)
        let backup = database.copy()
        for ingester in ingesters { ingester.start() }
        try waitUntilReady()
        wait(15)
        #expect(flush())
        wait(5)
        backup(database)
        database.startServer(clockError: 0)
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
