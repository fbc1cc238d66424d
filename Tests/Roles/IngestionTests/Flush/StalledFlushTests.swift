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

    @Test func `a flush that is set aside runs if the ingester has missed deletions`() async throws
    {
        let deaths = "flush of tenant anonymous\t1\trunning\t0\n"
        let ingester = Fixture {
            $0.ingestion.crashGuard = CrashGuard(text: deaths, now: { 0 }, save: { _ in })
        }.ingester
        let batch = WriteBatch(.anonymous, Fixture.labels(0), [(Fixture.start, 1)])
        _ = try await ingester.write(batch)
        #expect(await ingester.flushAll().failures.map(\.tenant) == [.anonymous])
        ingester.setDeletionsSeen(0)
        let report = await ingester.flushAll()
        #expect(report.samples == 1 && report.failures.isEmpty)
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
