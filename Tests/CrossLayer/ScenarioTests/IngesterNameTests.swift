import Testing

@testable import ClusterSimulation

@Suite struct IngesterNameTests {
    @Test func `newcomers with the same names wait, also after an outage, until the holders leave`()
        throws
    {
        try Scenario.play { scenario in
            let pairs = scenario.ingesters.map { (old: $0, new: scenario.cluster.addMachine()) }
            for (old, new) in pairs {
                new.instance = old.instance
                new.start()
            }
            try scenario.withoutFailures { scenario.wait(60) }
            scenario.database.stopServer()
            scenario.wait(60)
            scenario.database.startServer(clockError: 0)
            scenario.wait(40)
            #expect(pairs.allSatisfy { $0.old.isReady && !$0.new.isReady })
            #expect(scenario.logged("waiting for the name") == 3)
            try scenario.withoutFailures {
                for (old, new) in pairs {
                    old.terminate()
                    try scenario.wait { !old.isRunning && new.isReady }
                }
            }
        }
    }

    @Test func `a holder without heartbeats loses its name, and stops`() throws {
        try Scenario.play { scenario in
            let (old, new) = (scenario.ingesters[0], scenario.cluster.addMachine())
            new.instance = old.instance
            try scenario.withoutFailures {
                scenario.cluster.network.cut(from: old.name, to: "database", true)
                new.start()
                try scenario.wait { new.isReady }
                scenario.cluster.network.cut(from: old.name, to: "database", false)
                try scenario.wait { !old.isRunning }
            }
            #expect(old.server?.failure?.contains("another process has taken") == true)
        }
    }

    @Test func `a disk takes another name only after its ingester has left`() throws {
        try Scenario.play { scenario in
            let machine = scenario.ingesters[0]
            machine.crash()
            machine.instance = "renamed"
            let error = #expect(throws: (any Error).self) { try machine.tryToStart() }
            #expect("\(error as Any)".contains("belongs to the ingester ingester-1"))
            machine.instance = "ingester-1"
            machine.start()
            try scenario.waitUntilReady()
            machine.terminate()
            try scenario.wait { !machine.isRunning }
            machine.instance = "renamed"
            machine.start()
            try scenario.waitUntilReady()
            #expect(scenario.ring == ["ingester-2", "ingester-3", "renamed"])
        }
    }

    @Test func `a fresh copy of a disk ends, and its original goes on`() throws {
        try Scenario.play { scenario in
            let (original, copy) = (scenario.ingesters[0], scenario.cluster.addMachine())
            // Run `copy` once so that its disk has a log. The disk then gets the identity of the original's disk.
            copy.start()
            try scenario.waitUntilReady()
            copy.terminate()
            try scenario.wait { !copy.isRunning }
            (copy.instance, copy.disk.identity) = (original.instance, original.disk.identity)
            copy.start()
            try scenario.wait { !copy.isRunning }
            #expect(original.isReady && scenario.logged("a copy of its disk") == 1)
        }
    }

    @Test func `a snapshot answers no query while it waits for its name`() throws {
        try Scenario.play { scenario in
            let machines = scenario.ingesters
            machines[0].crash()
            let restore = machines[1].disk.snapshot()
            scenario.wait(15)
            for machine in machines { machine.crash() }
            restore()
            for machine in machines.prefix(2) { machine.start() }
            scenario.wait(8)
            #expect(scenario.query() == [false, false])
            machines[2].start()
            scenario.wait(45)
        }
    }
}
