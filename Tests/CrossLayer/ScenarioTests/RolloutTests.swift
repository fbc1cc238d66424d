import Assembly
import ClusterMembership
import Testing

@testable import ClusterSimulation

@Suite struct RolloutTests {
    @Test func `a rollout that goes on as soon as an ingester is ready fails no request`() throws {
        try Scenario.play { scenario in
            try scenario.withoutFailures {
                for ingester in scenario.ingesters { try scenario.restart(ingester) }
            }
        }
    }

    @Test func `ingesters that are all told to stop leave one after the other`() throws {
        try Scenario.play(settings: leaveTimeout(300)) { scenario in
            try scenario.withoutFailures {
                for ingester in scenario.ingesters { ingester.terminate() }
                for _ in scenario.ingesters {
                    try scenario.wait { scenario.ingesters.count { !$0.isRunning } == 1 }
                    for ingester in scenario.ingesters { ingester.start() }
                }
                try scenario.waitUntilReady()
            }
            #expect(scenario.logged("waiting until the ring can spare") >= 2)
        }
    }

    @Test func `no ingester waits for the others if the whole cluster stops`() throws {
        try Scenario.play(settings: leaveTimeout(300)) { scenario in
            let servers = scenario.cluster.servers.sorted { $0.key < $1.key }.map(\.value)
            for server in servers { server.terminate() }
            try scenario.wait(atMost: 40) { !servers.contains { $0.process.isAlive } }
            #expect(servers.compactMap(\.failure) == [])
            scenario.cluster.startServers()
            try scenario.waitUntilReady()
        }
    }

    @Test func `an ingester that the ring cannot spare leaves when its time is over`() throws {
        try Scenario.play(settings: leaveTimeout(30)) { scenario in
            for ingester in scenario.ingesters { ingester.terminate() }
            try scenario.wait { !scenario.ingesters.contains(where: \.isRunning) }
            #expect(scenario.logged("(ring.leaveTimeout)") == 2)
            #expect(scenario.ring == [])
        }
    }

    @Test func `an ingester that has never reached the database ends at once`() throws {
        try Scenario.play(settings: leaveTimeout(300)) { scenario in
            let newcomer = scenario.cluster.addMachine()
            scenario.cluster.network.cut(from: newcomer.name, to: "database", true)
            newcomer.start()
            try scenario.wait { scenario.logged("ring cannot be written") > 0 }
            newcomer.terminate()
            try scenario.wait(atMost: 20) { !newcomer.isRunning }
            #expect(newcomer.server?.failure == nil)
        }
    }

    private func leaveTimeout(_ seconds: Int) -> @Sendable (inout RoleSettings) -> Void {
        { $0.membership.leaveTimeout = .seconds(seconds) }
    }
}
