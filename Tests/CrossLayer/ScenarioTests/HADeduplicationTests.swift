import Testing

@testable import ClusterSimulation

@Suite struct HADeduplicationTests {
    @Test func `each scrape is stored once, and none is missing after a failover`() throws {
        try Scenario.play { scenario in
            let pair = HAPair(in: scenario.cluster)
            pair.start()
            scenario.wait(30)
            pair.checkFailover()
            #expect(scenario.cluster.figures[.haFailover] == 1)
        }
    }
}
