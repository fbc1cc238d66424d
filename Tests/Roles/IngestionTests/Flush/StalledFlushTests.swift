import ClusterInterface
import HashRing
import MetricsModel
import TestSupport
import Testing

@testable import Ingestion

/// What an ingester reports, and what it retries, while the flushes of some tenants fail.
@Suite struct StalledFlushTests {
    private let fixture = Fixture()

    private func write(_ tenants: [TenantID], after milliseconds: Int64) async throws {
        let time = Fixture.start + milliseconds
        fixture.clock.setWallClock(time)
        for tenant in tenants {
            _ = try await fixture.ingester.write(WriteBatch(tenant, Fixture.labels(0), [(time, 1)]))
        }
    }

    @Test func `a repeated flush retries the failing tenant, and cuts nothing more`() async throws {
        let (ingester, stalled) = (fixture.ingester, try TenantID("stalled"))
        try await write([.anonymous, stalled], after: 0)
        fixture.store.fail(for: [stalled])
        for second in 1...5 as ClosedRange<Int64> {
            try await write([.anonymous, stalled], after: second * 1000)
            let report = await ingester.flush(olderThan: second * 1000 - 500)
            #expect(report.failures.map(\.tenant) == [stalled])
            #expect(report.samples == (second == 1 ? 2 : 0))
        }
        #expect(ingester.unstoredAge == 5000)
        #expect(
            ingester.stalledFlushes == StalledFlushes(tenants: ["stalled"], othersUnstoredAge: 4000)
        )
        fixture.store.fail(for: [])
        let report = await ingester.flush(olderThan: 4500)
        #expect(report.blocks == 1 && report.samples == 2 && report.failures.isEmpty)
        #expect(ingester.unstoredAge == 4000 && ingester.stalledFlushes == nil)
    }

    @Test func `missed deletions do not end the pause of a flush that is set aside`() async throws {
        let deaths = "flush of tenant anonymous\t1\trunning\t0\n"
        let ingester = Fixture {
            $0.ingestion.crashGuard = CrashGuard(text: deaths, now: { 0 }, save: { _ in })
        }.ingester
        let batch = WriteBatch(.anonymous, Fixture.labels(0), [(Fixture.start, 1)])
        _ = try await ingester.write(batch)
        ingester.setDeletionsSeen(0)
        #expect(await ingester.flushForMissedDeletions().samples == 0)
        #expect(ingester.unrestoredTenants == [.anonymous])
    }

    @Test func `after missed deletions only a failing tenant stays marked and unreadable`()
        async throws
    {
        let (ingester, stalled) = (fixture.ingester, try TenantID("stalled"))
        func isReadable(_ tenant: TenantID) async -> Bool {
            (try? await ingester.select(SelectRequest(tenant: tenant, matchers: [], range: .all)))
                != nil
        }
        func restore() async throws {
            _ = await ingester.flushForMissedDeletions()
            try await ingester.removeMissedDeletions()
        }
        try await write([.anonymous, stalled], after: 0)
        fixture.store.fail(for: [stalled])
        ingester.setDeletionsSeen(7)
        try await restore()
        ingester.setDeletionsSeen(nil)
        try await write([.anonymous, stalled], after: 1000)
        #expect(await ingester.flushAll().failures.map(\.tenant) == [stalled])
        try await restore()
        #expect(await [isReadable(.anonymous), isReadable(stalled)] == [true, false])
        #expect(ingester.unrestoredTenants == [stalled])

        fixture.store.fail(for: [])
        try await restore()
        #expect(await isReadable(stalled))
        #expect(ingester.unrestoredText == nil)
        // Only the blocks with samples from before the return are marked.
        for tenant in [.anonymous, stalled] {
            let blocks = fixture.store.blocks.filter { $0.record.tenant == tenant }
            #expect(blocks.map(\.deletionsSeen) == [7, nil])
        }
    }

    @Test(arguments: [0, 1])
    func `tenants beyond the limit count among the others`(excess: Int) async throws {
        let tenants = try (0..<StalledFlushes.maximumTenants + excess).map {
            try TenantID("t\($0)")
        }
        try await write(tenants, after: 0)
        fixture.store.fail(for: Set(tenants))
        fixture.clock.setWallClock(Fixture.start + 1000)
        // A flush may give up after a few failures, so each tenant is flushed separately.
        for tenant in tenants { try? await fixture.ingester.storeSamples(of: tenant) }
        let stalled = try #require(fixture.ingester.stalledFlushes)
        #expect(stalled.tenants.count == StalledFlushes.maximumTenants)
        #expect(fixture.ingester.failingTenantCount == tenants.count)
        #expect(stalled.othersUnstoredAge == Int64(excess) * 1000)
    }
}
