import Assembly
import ClusterInterface
import ClusterMembership
import HashRing
import Ingestion
import MetricsModel
import Testing

@testable import ClusterSimulation

/// The database refuses the blocks of one tenant, and then ingesters fail.
@Suite struct StalledTenantTests {
    /// The production defaults, whose windows are so long that no regular flush can help the test to pass.
    private static let real: @Sendable (inout RoleSettings) -> Void = {
        ($0.ingestion, $0.membership) = (IngestionSettings(), MembershipSettings())
    }

    /// Plays a story in which no ingester can flush the second tenant, and checks that this tenant recovers afterwards.
    private func play(_ story: (Scenario, _ stalled: Client) throws -> Void) throws {
        try Scenario.play(settings: Self.real) { scenario in
            let stalled = scenario.cluster.clients[1]
            for ingester in scenario.ingesters {
                scenario.cluster.refusedTenants[ingester.name] = stalled.tenant
            }
            // Only the first two ingesters get these samples.
            scenario.ingesters[2].crash()
            #expect(scenario.succeeds { await stalled.write(tries: 4) })
            scenario.ingesters[2].start()
            try scenario.waitUntilReady()
            try story(scenario, stalled)
            scenario.cluster.refusedTenants = [:]
            try scenario.wait(atMost: 400) {
                scenario.ring.count == 3
                    && scenario.database.members.values.allSatisfy {
                        $0.member.gap == nil && $0.member.stalled == nil
                    }
            }
            #expect(scenario.query(as: stalled) == [true, true])
        }
    }

    /// Crashes the ingester that has the only copy of the stalled tenant's samples, and queries both tenants.
    private func expectOnlyStalledTenantToFail(_ scenario: Scenario, _ stalled: Client) throws {
        #expect(scenario.query(as: stalled) == [true, true])
        scenario.ingesters[1].crash()
        #expect(scenario.query() == [true, true])
        #expect(scenario.query(as: stalled) == [false, false])
        scenario.ingesters[1].start()
        try scenario.waitUntilReady()
    }

    @Test func `other tenants tolerate a further failure after a disk is lost`() throws {
        try play { scenario, stalled in
            scenario.ingesters[0].crash()
            scenario.ingesters[0].disk.replace()
            scenario.ingesters[0].start()
            scenario.wait(60)
            #expect(scenario.logged("except those of tenants whose flushes fail") == 1)
            try expectOnlyStalledTenantToFail(scenario, stalled)
        }
    }

    @Test func `other tenants tolerate a further failure after an ingester is replaced`() throws {
        try play { scenario, stalled in
            scenario.ingesters[0].crash()
            scenario.cluster.addMachine().start()
            scenario.wait(240)
            #expect(scenario.ring.count == 4)
            try expectOnlyStalledTenantToFail(scenario, stalled)
        }
    }

    @Test(arguments: [false, true])
    func `an ingester that has missed deletions serves all tenants but the stalled one`(
        restarts: Bool
    ) throws {
        try Scenario.play(settings: Self.real) { scenario in
            let (stalled, returning) = (scenario.cluster.clients[1], scenario.ingesters[0])
            #expect(scenario.succeeds { await stalled.write(tries: 4) })
            returning.crash()
            try scenario.wait(atMost: 400) { scenario.ring.count == 2 }
            // Each call deletes one random series.
            for _ in 0..<5 {
                _ = scenario.cluster.perform(withinSeconds: 90) { await stalled.delete() }
            }
            try scenario.wait(atMost: 900) {
                scenario.database.deletions.allSatisfy { $0.phase == .done }
            }
            scenario.cluster.refusedTenants[returning.name] = stalled.tenant
            returning.start()
            try scenario.waitUntilReady()
            #expect(scenario.database.members[returning.instance]?.member.deletionsSeen == nil)
            #expect(returning.disk.texts["unrestored-tenants"] != nil)
            if restarts {
                returning.crash()
                returning.start()
                // The queriers still see the ingester as active, and it must not give them the deleted samples.
                for _ in 0..<10 { #expect(scenario.query(as: stalled) == [true, true]) }
                try scenario.waitUntilReady()
            }
            #expect(scenario.query(as: stalled) == [true, true])
            scenario.ingesters[1].crash()
            #expect(scenario.query() == [true, true])
            #expect(scenario.query(as: stalled) == [false, false])

            scenario.cluster.refusedTenants = [:]
            try scenario.wait { returning.disk.texts["unrestored-tenants"] == nil }
            #expect(scenario.query(as: stalled) == [true, true])
        }
    }

    @Test func `an ingester with a damaged list of unrestored tenants serves nothing`() throws {
        try Scenario.play { scenario in
            let ingester = scenario.ingesters[0]
            ingester.crash()
            ingester.disk.texts["unrestored-tenants"] = "version 1\n"
            ingester.start()
            try scenario.withoutFailures { scenario.wait(20) }
            #expect(!ingester.isReady && scenario.logged("unrestored-tenants in the data") > 0)
            ingester.crash()
            ingester.disk.replace()
            ingester.start()
            try scenario.waitUntilReady()
        }
    }

    @Test func `a flush that is set aside does not block other tenants after two disks are lost`()
        throws
    {
        try Scenario.play(settings: Self.real) { scenario in
            let (stalled, survivor) = (scenario.cluster.clients[1], scenario.ingesters[2])
            #expect(scenario.succeeds { await stalled.write(tries: 4) })
            survivor.crash()
            survivor.disk.texts["running-flushes"] =
                "flush of tenant \(stalled.tenant)\t1\trunning\t0\n"
            survivor.start()
            try scenario.waitUntilReady()
            scenario.cluster.mayRecordLoss = true
            for ingester in scenario.ingesters.prefix(2) {
                ingester.crash()
                ingester.disk.replace()
                ingester.start()
            }
            scenario.wait(90)
            #expect(scenario.query() == [true, true])
            #expect(scenario.query(as: stalled) == [false, false])
            // The flush is set aside for ten minutes.
            scenario.wait(600)
            #expect(scenario.query(as: stalled) == [true, true])
        }
    }

    @Test(arguments: [false, true])
    func `a flush that cannot be repeated is reported for its tenant if commits were lost`(
        losesCommits: Bool
    ) throws {
        try Scenario.play(settings: Self.real) { scenario in
            let (stalled, ingester) = (scenario.cluster.clients[1], scenario.ingesters[0])
            #expect(scenario.succeeds { await stalled.write(tries: 4) })
            let standby = scenario.database.copy()
            scenario.cluster.refusedTenants[ingester.name] = stalled.tenant
            #expect(!scenario.flush())
            scenario.wait(10)
            if losesCommits { standby(scenario.database) }
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = losesCommits
            scenario.wait(5)
            try scenario.wait { scenario.database.unchecked.isEmpty }
            // Queriers read the end of the wait within a second.
            scenario.wait(2)
            let losses = scenario.database.losses
            #expect(losses.map(\.tenant) == (losesCommits ? [stalled.tenant] : []))
            #expect(losses.allSatisfy { $0.cause == .flushUnconfirmed })
            #expect(scenario.query() == [true, true])
            #expect(scenario.cluster.figures[.lossWarning] == 0)
            #expect(scenario.query(as: stalled) == [true, true])
            #expect((scenario.cluster.figures[.lossWarning] > 0) == losesCommits)
        }
    }

    @Test(arguments: [false, true])
    func `lost blocks that the database refuses affect only their tenant, and are stored later`(
        restarts: Bool
    ) throws {
        try Scenario.play(settings: Self.real) { scenario in
            let stalled = scenario.cluster.clients[1]
            #expect(scenario.succeeds { await stalled.write(tries: 4) })
            let standby = scenario.database.copy()
            #expect(scenario.flush())
            scenario.wait(10)
            func storedSamples() -> Int {
                scenario.database.liveRecords.filter { $0.tenant == stalled.tenant }.map(
                    \.sampleCount
                ).reduce(0, +)
            }
            let flushed = storedSamples()
            for ingester in scenario.ingesters {
                scenario.cluster.refusedTenants[ingester.name] = stalled.tenant
            }
            standby(scenario.database)
            scenario.database.startServer(clockError: 0)
            scenario.cluster.mayRecordLoss = true
            scenario.wait(30)
            // A plain restart of the database does not make the other tenants wait for these blocks again.
            scenario.database.startServer(clockError: 0)
            scenario.wait(3)
            #expect(scenario.database.unchecked.isEmpty)
            for ingester in scenario.ingesters where restarts {
                ingester.crash()
                ingester.start()
                try scenario.waitUntilReady()
            }
            #expect(scenario.query() == [true, true])
            #expect(scenario.cluster.figures[.lossWarning] == 0)
            #expect(scenario.query(as: stalled) == [true, true])
            #expect(scenario.cluster.figures[.lossWarning] > 0)
            #expect(flushed > 0 && storedSamples() == 0)

            scenario.cluster.refusedTenants = [:]
            try scenario.wait(atMost: 10) { storedSamples() == flushed }
        }
    }

    @Test func `a gap that stays open does not make ingesters flush other tenants again`() throws {
        try play { scenario, _ in
            scenario.ingesters[0].crash()
            scenario.ingesters[0].disk.replace()
            scenario.ingesters[0].start()
            scenario.wait(120)
            let before = scenario.database.publishedSamples
            scenario.wait(120)
            #expect(scenario.database.members["ingester-1"]?.member.gap != nil)
            #expect(scenario.database.publishedSamples == before)
        }
    }
}
