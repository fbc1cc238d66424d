import Ingestion
import Testing

@testable import ClusterSimulation

@Suite struct IngesterOutageTests {
    @Test func `writes and queries continue while one ingester after the other is killed`() throws {
        try Scenario.play { scenario in
            for ingester in scenario.ingesters {
                try scenario.withoutFailures {
                    ingester.crash()
                    scenario.wait(20)
                    ingester.start()
                    try scenario.waitUntilReady()
                }
                #expect(scenario.flush())
            }
        }
    }

    @Test func `writes and queries continue while a whole zone is dead`() throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            for name in ["zone-2", "zone-3"] {
                let zone = scenario.ingesters.filter { $0.zone == name }
                try scenario.withoutFailures {
                    for ingester in zone { ingester.crash() }
                    scenario.wait(45)
                    for ingester in zone { ingester.start() }
                    try scenario.waitUntilReady()
                }
                #expect(scenario.flush())
            }
        }
    }

    @Test func `an ingester that returns without its disk loses no sample`() throws {
        try Scenario.play { scenario in
            try scenario.withoutFailures {
                scenario.ingesters[1].crash()
                scenario.ingesters[1].disk.replace()
                scenario.ingesters[1].start()
                try scenario.wait { scenario.logged("this one answers all queries again") == 1 }
                try scenario.waitUntilReady()
                scenario.ingesters[0].crash()
            }
        }
    }

    @Test func `an ingester that hangs delays neither writes nor queries`() throws {
        try Scenario.play { scenario in
            for caller in scenario.cluster.serviceNames {
                scenario.cluster.network.cut(from: caller, to: "ingester-3", true)
            }
            try scenario.withoutFailures { scenario.wait(20) }
            #expect(
                scenario.cluster.perform(withinSeconds: 1) { await scenario.client.write(tries: 1) }
                    == true
            )
            #expect(
                scenario.cluster.perform(withinSeconds: 2) { await scenario.client.query() } == true
            )
        }
    }

    @Test func `killing all ingesters during a flush loses no sample`() throws {
        try Scenario.play { scenario in
            for microseconds: Int64 in [1000, 3000, 10_000] {
                let simulator = scenario.cluster.simulator
                for ingester in scenario.ingesters.compactMap(\.ingester) {
                    simulator.spawn { _ = await ingester.flushAll() }
                }
                simulator.run(until: simulator.now + microseconds)
                for ingester in scenario.ingesters { ingester.crash() }
                for ingester in scenario.ingesters { ingester.start() }
                try scenario.waitUntilReady()
                try scenario.expectAllSamples()
            }
        }
    }

    @Test func `without a quorum no write is acknowledged and no query is answered`() throws {
        try Scenario.play { scenario in
            for ingester in scenario.ingesters.dropFirst() { ingester.crash() }
            #expect(!scenario.write())
            #expect(scenario.query() == [false, false])

            for ingester in scenario.ingesters { ingester.start() }
            try scenario.waitUntilReady()
            #expect(scenario.write())
        }
    }
}
