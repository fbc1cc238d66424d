import Assembly
import ClusterInterface
import Ingestion
import MetricsModel
import ServerAssembly
import Testing

@testable import ClusterSimulation

@Suite struct ScalingTests {
    @Test func `an ingester joins, takes samples and leaves, and no request fails`() throws {
        try Scenario.play { scenario in
            try scenario.withoutFailures {
                let newcomer = scenario.cluster.addMachine()
                newcomer.start()
                try scenario.waitUntilReady()
                #expect(scenario.writtenIngesters().map(\.name).contains(newcomer.name))

                newcomer.terminate()
                try scenario.wait { !newcomer.isRunning }
                #expect(newcomer.server?.failure == nil && scenario.ring.count == 3)
            }
        }
    }

    @Test func `writes follow the size of a shard, and no query is incomplete meanwhile`() throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            for size in [3, 6, 3] {
                try scenario.withoutFailures {
                    scenario.database.setShardSize(size, of: scenario.client.tenant)
                    scenario.wait(110)
                }
                let written = scenario.writtenIngesters()
                #expect((written.count == 3) == (size == 3))
                #expect(Set(written.map(\.zone)).count == 3)
            }
        }
    }

    @Test func `queriers find the samples of a change of a shard that they did not see`() throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            scenario.database.setShardSize(3, of: scenario.client.tenant)
            scenario.wait(300)
            #expect(scenario.flush())
            scenario.wait(10)
            let shard = scenario.writtenIngesters()
            for querier in scenario.cluster.queriers {
                scenario.cluster.network.cut(from: querier.name, to: "database", true)
            }
            for ingester in shard { ingester.setReadOnly(true) }
            // The ingesters that replace the read-only ones get no writes until the queriers' copies of the ring
            // expire.
            #expect(
                scenario.writtenIngesters().allSatisfy { written in
                    shard.contains { $0 === written }
                }
            )
            scenario.wait(15)
            #expect(scenario.writtenIngesters().count == 3)
            for ingester in shard { ingester.setReadOnly(false) }
            scenario.wait(10)
            scenario.cluster.network.healAll()
            scenario.wait(10)
        }
    }

    @Test(arguments: [false, true])
    func `ingesters announce stray writes only if distributors miss a change of the shard`(
        isCutOff: Bool
    ) throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            scenario.database.setShardSize(3, of: scenario.client.tenant)
            scenario.wait(300)
            try watchStrayWrites(of: scenario.ingesters, in: scenario)
            let member = try #require(scenario.writtenIngesters().first)
            member.setReadOnly(true)
            scenario.wait(20)
            for distributor in scenario.cluster.distributors where isCutOff {
                scenario.cluster.network.cut(from: distributor.name, to: "database", true)
            }
            member.setReadOnly(false)
            try scenario.withoutFailures { scenario.wait(300) }
            #expect(scenario.logged("writes outside a tenant's shard") == (isCutOff ? 1 : 0))
            scenario.cluster.network.healAll()
        }
    }

    /// Plays a story in which the distributors are cut off from the database, and have missed that a quiet tenant's
    /// shard has moved back to its first ingesters.
    private func playWithOutdatedShard(_ story: (Scenario, _ quiet: Client) throws -> Void) throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            let quiet = scenario.cluster.clients[1]
            scenario.database.setShardSize(3, of: quiet.tenant)
            scenario.wait(300)
            try watchStrayWrites(of: scenario.ingesters, in: scenario)
            try compareShards(in: scenario)
            #expect(scenario.write(as: quiet))
            let shard = scenario.ingesters.filter {
                $0.ingester?.newestTimes.contains { tenant, _ in tenant == quiet.tenant } == true
            }
            try #require(shard.count == 3)
            for member in shard { member.setReadOnly(true) }
            scenario.wait(30)
            scenario.cutFromDatabase(scenario.cluster.distributors.map(\.name))
            for member in shard { member.setReadOnly(false) }
            scenario.wait(400)
            #expect(scenario.flush())
            scenario.wait(30)
            try story(scenario, quiet)
            scenario.cluster.network.healAll()
            scenario.wait(30)
        }
    }

    @Test(arguments: [12, 300] as [Int64])
    func `the first stray write of a quiet tenant succeeds only once queries find it`(
        retryDelay: Int64
    ) throws {
        try playWithOutdatedShard { scenario, quiet in
            // This write must fail, because queries would not find it yet. `scenario.query` checks each result against
            // the acknowledged samples.
            #expect(!scenario.write(as: quiet))
            #expect(scenario.query(as: quiet) == [true, true])
            scenario.wait(retryDelay)
            #expect(scenario.write(as: quiet))
            #expect(scenario.query(as: quiet) == [true, true])
        }
    }

    @Test(arguments: [false, true], [1, 30] as [Int64])
    func `ingesters without the database accept only stray writes that they have announced`(
        isAnnounced: Bool,
        delay: Int64
    ) throws {
        try playWithOutdatedShard { scenario, quiet in
            if isAnnounced {
                #expect(!scenario.write(as: quiet))
                scenario.wait(12)
            }
            scenario.cutFromDatabase(scenario.ingesters.map(\.name))
            scenario.wait(delay)
            #expect(scenario.write(as: quiet) == isAnnounced)
            #expect(scenario.query(as: quiet) == [true, true])
        }
    }

    @Test func `a restarted ingester announces the stray writes in its log`() throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            scenario.database.setShardSize(3, of: scenario.client.tenant)
            scenario.wait(300)
            #expect(scenario.flush())
            let member = try #require(scenario.writtenIngesters().first)
            member.setReadOnly(true)
            scenario.wait(20)
            for distributor in scenario.cluster.distributors {
                scenario.cluster.network.cut(from: distributor.name, to: "database", true)
            }
            member.setReadOnly(false)
            scenario.wait(300)
            let written = scenario.writtenIngesters()
            scenario.cluster.network.healAll()
            scenario.wait(10)
            for ingester in written {
                ingester.crash()
                ingester.start()
                try scenario.waitUntilReady()
            }
            try watchStrayWrites(of: written, in: scenario)
            scenario.wait(20)
            #expect(written.count == 3 && scenario.logged("samples outside a tenant's shard") == 1)
            #expect(scenario.logged("writes outside a tenant's shard") == 0)
        }
    }

    @Test func `a tenant does not notice the death of all ingesters outside its shard`() throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            scenario.database.setShardSize(3, of: scenario.client.tenant)
            scenario.wait(300)
            #expect(scenario.flush())
            scenario.wait(10)
            let shard = scenario.writtenIngesters().map(\.name)
            try scenario.withoutFailures {
                for ingester in scenario.ingesters where !shard.contains(ingester.name) {
                    ingester.crash()
                }
                scenario.wait(20)
            }
            #expect(scenario.query(as: scenario.cluster.clients[1]) == [false, false])
        }
    }

    private func compareShards(in scenario: Scenario) throws {
        for querier in scenario.cluster.queriers {
            let server = try #require(scenario.cluster.servers[querier.name])
            let watch = try #require(querier.role).watch
            let comparison = ShardComparison(of: watch, server.assembly.roles) {
                [database = scenario.database] prefix in
                // The name of each of these leases ends with `/holder/number`; extract the holder.
                database.leases.filter {
                    $0.key.contains(prefix) && $0.value.expiresAt >= database.now
                }
                .compactMap { $0.key.split(separator: "/").dropLast().last.map(String.init) }
            }
            let task = scenario.cluster.simulator.spawn { _ = try? await comparison.run() }
            server.process.atEnd { task.cancel() }
        }
    }

    private func watchStrayWrites(of machines: [IngesterMachine], in scenario: Scenario) throws {
        for machine in machines {
            let node = try #require(machine.node)
            let server = try #require(machine.server)
            let watch = StrayWriteWatch(of: node, server.assembly.roles)
            let task = scenario.cluster.simulator.spawn { _ = try? await watch.run() }
            server.process.atEnd { task.cancel() }
        }
    }
}
