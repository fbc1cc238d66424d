import Assembly
import ClusterMembership
import Synchronization
import Testing

@testable import ClusterSimulation

@Suite struct SharedSettingsTests {
    @Test(arguments: [
        ("distributor-1", "replicationFactor is 1 in this process, but 3"),
        ("querier-1", "replicationFactor is 1 in this process, but 3"),
        ("ingester-1", "replicationFactor is 1 in this process, but 3"),
        ("distributor-1", "pollInterval is 20000 ms in this process, but only 5000"),
        ("querier-1", "heartbeatTimeout is only 4000 ms"),
    ])
    func `a process that disagrees ends, and starts again once it is corrected`(
        name: String,
        error: String
    ) throws {
        let isWrong = Mutex(false)
        let adjust: @Sendable (inout RoleSettings) -> Void = { settings in
            guard isWrong.withLock({ $0 }) else { return }
            if error.hasPrefix("replicationFactor") { settings.membership.replicationFactor = 1 }
            if error.hasPrefix("pollInterval") { settings.membership.pollInterval = .seconds(20) }
            if error.hasPrefix("heartbeatTimeout") {
                settings.membership.heartbeatTimeout = .seconds(4)
            }
        }
        try Scenario.play(settings: adjust) { scenario in
            scenario.cluster.servers[name]?.process.kill()
            isWrong.withLock { $0 = true }
            scenario.cluster.startServers()
            try scenario.wait { scenario.cluster.servers[name]?.failure?.contains(error) == true }
            isWrong.withLock { $0 = false }
            scenario.cluster.startServers()
            try scenario.waitUntilReady()
            #expect(scenario.cluster.servers.values.allSatisfy { $0.isReady })
        }
    }

    @Test(arguments: [(1, 3), (3, 1)])
    func `the factor changes on an empty ring, and ends the processes that were forgotten`(
        old: Int,
        new: Int
    ) throws {
        let factor = Mutex(old)
        let adjust: @Sendable (inout RoleSettings) -> Void = {
            $0.membership.replicationFactor = factor.withLock { $0 }
        }
        try Scenario.play(settings: adjust) { scenario in
            let cluster = scenario.cluster
            for ingester in scenario.ingesters { ingester.terminate() }
            try scenario.wait { !scenario.ingesters.contains { $0.isRunning } }
            factor.withLock { $0 = new }
            cluster.startServers()
            try scenario.wait {
                cluster.serviceNames.allSatisfy { cluster.servers[$0]?.failure != nil }
            }
            cluster.startServers()
            try scenario.waitUntilReady()
            try scenario.withoutFailures { scenario.wait(10) }
        }
    }
}
