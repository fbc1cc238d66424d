import Testing

@testable import ClusterSimulation

/// Processes that start while the database is unavailable.
@Suite struct OutageRestartTests {
    @Test func `distributors and queriers go on from the last known ring`() throws {
        try Scenario.play(webhook: Webhook()) { scenario in
            scenario.wait(60)
            scenario.database.stopServer()
            for name in scenario.cluster.serviceNames { scenario.cluster.restart(name) }
            scenario.wait(30)
            #expect(scenario.write() && scenario.query(last: 40) == [true, true])
            scenario.endOutage()
        }
    }

    @Test(arguments: [false, true])
    func `ingesters take writes again`(isKilled: Bool) throws {
        try Scenario.play { scenario in
            scenario.database.stopServer()
            for machine in scenario.ingesters {
                if isKilled { machine.crash() } else { machine.terminate() }
                try scenario.wait(atMost: 45) { !machine.isRunning }
                #expect(isKilled || machine.server?.failure?.contains("stay in the log") == true)
                machine.start()
                try scenario.wait(atMost: 15) { machine.isReady }
            }
            scenario.wait(20)
            scenario.endOutage()
            #expect(scenario.cluster.figures.writesFailed == 0)
        }
    }

    @Test func `a process that was down for long waits for the database`() throws {
        try Scenario.play { scenario in
            scenario.writer.kill()
            scenario.cluster.servers["distributor-1"]?.process.kill()
            scenario.wait(901)
            scenario.database.stopServer()
            for _ in 0..<2 {
                scenario.cluster.servers["distributor-1"]?.process.kill()
                scenario.cluster.start("distributor-1")
                scenario.wait(15)
                #expect(scenario.cluster.servers["distributor-1"]?.isReady == false)
            }
            scenario.endOutage()
        }
    }

    @Test(arguments: [false, true])
    func `a snapshot from the outage is noticed`(restartsDistributors: Bool) throws {
        try Scenario.play { scenario in
            let machines = scenario.ingesters
            machines[0].crash()
            scenario.database.stopServer()
            let restore = machines[1].disk.snapshot()
            scenario.wait(15)
            for machine in machines { machine.crash() }
            restore()
            for endpoint in scenario.cluster.distributors where restartsDistributors {
                endpoint.process?.kill()
            }
            scenario.database.startServer(clockError: 0)
            scenario.cluster.startServers()
            machines[2].crash()
            scenario.wait(15)
            #expect(scenario.query() == [false, false])
            machines[2].start()
            scenario.wait(30)
        }
    }

    @Test func `copies that cannot be written are not trusted`() throws {
        try Scenario.play { scenario in
            scenario.database.stopServer()
            scenario.cluster.servers["distributor-1"]?.disk.isFull = true
            scenario.cluster.restart("distributor-1")
            scenario.wait(30)
            #expect(scenario.cluster.servers["distributor-1"]?.isReady == false)
            scenario.endOutage()
        }
    }
}

extension Scenario {
    func endOutage() {
        database.startServer(clockError: 0)
        wait(30)
    }
}
