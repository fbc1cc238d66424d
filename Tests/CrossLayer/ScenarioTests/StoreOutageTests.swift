import Assembly
import ClusterInterface
import ClusterMembership
import HashRing
import Ingestion
import Testing

@testable import ClusterSimulation

@Suite struct StoreOutageTests {
    @Test func `without the database writes continue, and all samples are stored later`() throws {
        try Scenario.play { scenario in
            #expect(scenario.flush())
            scenario.database.stopServer()
            scenario.wait(120)
            #expect(scenario.query() == [false, false])
            #expect(!scenario.flush())

            scenario.database.startServer(clockError: 0)
            scenario.wait(15)
            #expect(scenario.flush())
            #expect(scenario.cluster.figures.writesFailed == 0)
        }
    }

    @Test func `after a rollout, recent samples are answered without the database`() throws {
        try Scenario.play(webhook: Webhook()) { scenario in
            for ingester in scenario.ingesters { try scenario.restart(ingester) }
            scenario.wait(60)
            for server in scenario.cluster.servers.keys {
                scenario.cluster.network.cut(from: server, to: "database", true)
            }
            scenario.wait(60)
            #expect(scenario.query(last: 60) == [true, true])
            #expect(scenario.cluster.figures[.withoutDatabase] == 2)
            #expect(scenario.cluster.figures.writesFailed == 0)
            scenario.cluster.network.healAll()
        }
    }

    /// If two ingesters are cut off too, only one is left that can tell the querier of the newcomers.
    @Test(arguments: [false, true], [0, 2])
    func `a querier that is cut off does not answer without ingesters that joined meanwhile`(
        haveLeft: Bool,
        ingestersCutOff: Int
    ) throws {
        try Scenario.play(webhook: Webhook()) { scenario in
            let cluster = scenario.cluster
            scenario.wait(30)
            for name in [cluster.queriers[0].name]
                + scenario.ingesters.prefix(ingestersCutOff).map(\.name)
            {
                cluster.network.cut(from: name, to: "database", true)
            }
            scenario.wait(20)
            #expect(scenario.query(last: 20) == [true, true])

            let start = cluster.simulator.wallClock
            for newcomer in try scenario.scaleUp() where haveLeft {
                newcomer.leave()
                try scenario.wait { !newcomer.isRunning }
            }
            scenario.wait(10)
            let seconds = (cluster.simulator.wallClock - start) / 1000
            #expect(scenario.query(last: seconds) == [false, true])
            cluster.network.healAll()
            scenario.wait(15)
        }
    }

    @Test(arguments: [false, true])
    func `processes learn of ingesters that came and left while they were cut off`(
        isQuerierBack: Bool
    ) throws {
        try Scenario.play(webhook: Webhook()) { scenario in
            let cluster = scenario.cluster
            let (querier, first) = (cluster.queriers[0].name, scenario.ingesters.map(\.name))
            func cut(_ names: [String], _ isCut: Bool) {
                for name in names { cluster.network.cut(from: name, to: "database", isCut) }
            }
            scenario.wait(30)
            cut([querier] + first, true)
            let start = cluster.simulator.wallClock
            for newcomer in try scenario.scaleUp() {
                newcomer.leave()
                try scenario.wait { !newcomer.isRunning }
            }
            cut(isQuerierBack ? [querier] : first, false)
            scenario.wait(20)
            cut([querier], true)
            scenario.wait(10)
            let seconds = (cluster.simulator.wallClock - start) / 1000
            #expect(scenario.query(last: seconds).first == false)
            cluster.network.healAll()
            scenario.wait(30)
        }
    }

    /// The write could be acknowledged by the first two ingesters alone, and the query asks only the third.
    @Test func `an ingester that is cut off and removed does not count towards a quorum`() throws {
        try Scenario.play { scenario in
            let (cluster, distributors) = (
                scenario.cluster, scenario.cluster.distributors.map(\.name)
            )
            scenario.cutFromDatabase(distributors + [scenario.ingesters[0].name])
            try scenario.wait(atMost: 400) { scenario.ring.count == 2 }
            #expect(scenario.logged("has missed that an ingester died or left") > 0)
            for name in distributors {
                cluster.network.cut(from: name, to: scenario.ingesters[2].name, true)
            }
            #expect(!scenario.write())
            #expect(distributors.allSatisfy { cluster.servers[$0]?.isReady == false })
            scenario.ingesters[1].crash()
            #expect(scenario.query() == [true, true])
            cluster.network.healAll()
            scenario.ingesters[1].start()
            try scenario.waitUntilReady()
            scenario.wait(30)
            #expect(scenario.write())
        }
    }

    @Test(arguments: [false, true])
    func `a removed ingester that flushes before it registers again brings back no deleted samples`(
        restarts: Bool
    ) throws {
        // With the default windows, no regular flush is due.
        let settings: @Sendable (inout RoleSettings) -> Void = {
            $0.ingestion = IngestionSettings()
        }
        try Scenario.play(settings: settings) { scenario in
            let (cluster, removed) = (scenario.cluster, scenario.ingesters[0])
            scenario.cutFromDatabase([removed.name])
            try scenario.wait(atMost: 400) { scenario.ring.count == 2 }
            // Each call deletes one random series.
            for _ in 0..<5 {
                _ = cluster.perform(withinSeconds: 90) { await cluster.clients[0].delete() }
            }
            try scenario.wait(atMost: 900) {
                scenario.database.deletions.allSatisfy { $0.phase == .done }
            }
            if restarts {
                removed.crash()
                removed.start()
                scenario.wait(20)
            }
            let ingester = try #require(removed.ingester)
            cluster.network.healAll()
            _ = cluster.perform(withinSeconds: 90) { await ingester.flushAll().samples }
            try scenario.wait { scenario.ring.count == 3 && removed.isReady }
            scenario.wait(30)
        }
    }

    @Test func `writes continue if the database fails while an ingester is dead`() throws {
        try Scenario.play { scenario in
            let cluster = scenario.cluster
            scenario.ingesters[0].crash()
            let watch = try #require(scenario.ingesters[1].node).watch
            try scenario.wait { watch.members.contains { $0.isSilent } }
            scenario.wait(10)
            scenario.cutFromDatabase(Array(cluster.servers.keys))
            scenario.wait(300)
            #expect(scenario.write())
            // The ingesters reach the database again before the distributors do.
            cluster.network.healAll()
            scenario.cutFromDatabase(cluster.distributors.map(\.name))
            scenario.wait(15)
            #expect(scenario.write())
            cluster.network.healAll()
            scenario.wait(30)
        }
    }

    @Test func `ingesters store again what a promoted standby lacks`() throws {
        try Scenario.play { scenario in
            let standby = scenario.database.copy()
            #expect(scenario.flush())
            scenario.wait(10)
            standby(scenario.database)
            scenario.database.startServer(clockError: 0)
            try scenario.wait { scenario.logged("stored again what was kept") == 3 }
            scenario.wait(5)
        }
    }

    @Test func `a restored ring loses the ingesters that had left, and queries warn`() throws {
        try Scenario.play(ingestersPerZone: 2) { scenario in
            let backup = scenario.database.copy()
            for ingester in scenario.ingesters.suffix(2) {
                ingester.leave()
                try scenario.wait { !ingester.isRunning }
                scenario.wait(10)
            }
            backup(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = true
            #expect(scenario.ring.count == 6)

            try scenario.wait(atMost: 60) { scenario.ring.count == 4 }
            scenario.wait(10)
            try scenario.withoutFailures { scenario.wait(10) }
            #expect(scenario.cluster.figures[.lossWarning] > 0)
        }
    }

    @Test func `the loss is reported of an ingester that was dead at the time of a backup`() throws
    {
        try Scenario.play { scenario in
            let ingester = scenario.ingesters[0]
            ingester.crash()
            scenario.wait(130)
            let backup = scenario.database.copy()
            ingester.start()
            try scenario.waitUntilReady()
            #expect(scenario.flush())

            ingester.crash()
            ingester.disk.replace()
            backup(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = true
            ingester.start()
            try scenario.waitUntilReady()
        }
    }

    @Test(arguments: [true, false])
    func `the loss of a block is reported if a crash follows a flush that kept nothing`(
        isDiskFull: Bool
    ) throws {
        let settings: @Sendable (inout RoleSettings) -> Void = {
            if !isDiskFull { $0.ingester.keeping.duration = 0 }
        }
        try Scenario.play(settings: settings) { scenario in
            let (machine, backup) = (scenario.ingesters[0], scenario.database.copy())
            let ingester = try #require(machine.ingester)
            // An ingester whose log fails flushes by itself.
            machine.disk.isFull = isDiskFull
            scenario.wait(10)
            machine.process?.spawn {
                _ = await ingester.flushAll()
                machine.crash()
            }
            try scenario.wait { !machine.isRunning }

            backup(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = true
            machine.disk.isFull = false
            machine.start()
            try scenario.waitUntilReady()
            scenario.wait(10)
        }
    }

    @Test func `without the database, the last ingester does not answer for those that left`()
        throws
    {
        try Scenario.play { scenario in
            for ingester in scenario.ingesters.suffix(2) {
                ingester.leave()
                try scenario.wait(atMost: 400) { !ingester.isRunning }
            }
            scenario.wait(10)
            #expect(scenario.ring.count == 1)
            scenario.database.stopServer()
            scenario.wait(20)
            #expect(scenario.query() == [false, false])

            scenario.database.startServer(clockError: 0)
            scenario.wait(15)
        }
    }

    @Test func `an ingester that was given up after a restore joins again with its samples`() throws
    {
        try Scenario.play { scenario in
            let backup = scenario.database.copy()
            scenario.wait(10)
            scenario.ingesters[0].crash()
            backup(scenario.database)
            scenario.database.startServer(clockError: 0)
            try scenario.wait { scenario.ring.count == 2 }
            try scenario.wait { scenario.logged("removed a dead ingester from the ring") > 0 }

            scenario.ingesters[0].start()
            try scenario.waitUntilReady()
            scenario.cluster.mayRecordLoss = true
            #expect(scenario.ring.count == 3)
            // The tenant goes on writing while the query runs.
            let acknowledged = scenario.client.model.acknowledgedCount
            let found = scenario.cluster.series("simulated[10h]", of: scenario.client)
            #expect(found?.flatMap(\.timestamps).count == acknowledged)
        }
    }

    @Test func `a bucket that is away fails only the queries of old blocks`() throws {
        try Scenario.play(hasBucket: true) { scenario in
            let bucket = try #require(scenario.cluster.bucket)
            #expect(scenario.flush())
            try scenario.wait(atMost: 400) {
                scenario.database.blocksToMove(endingBy: .max).isEmpty
            }
            bucket.stop()
            // New queriers have nothing in their caches.
            for querier in scenario.cluster.queriers { scenario.cluster.restart(querier.name) }
            scenario.wait(30)
            #expect(scenario.query() == [false, false])
            #expect(scenario.query(last: 20) == [true, true])
            #expect(scenario.write() && scenario.flush())
            bucket.serve()
        }
    }
}
