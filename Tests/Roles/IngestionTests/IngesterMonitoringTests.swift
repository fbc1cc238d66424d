import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Ingestion

/// An ingester reports its use of limits and its oldest sample that is not flushed.
@Suite(.timeLimit(.minutes(1))) struct IngesterMonitoringTests {
    private let start = Fixture.start

    @Test func `series in memory are compared with each limit that a tenant has`() async throws {
        let limited = try Fixture.tenant("limited")
        var limits = TenantLimits()
        limits.maxSeries = 10
        limits.maxGlobalSeries = 8
        let fixture = Fixture(limits: LimitsTable(overrides: [limited: limits]))
        for tenant in [limited, .anonymous] {
            for number in 0..<3 {
                let batch = WriteBatch(tenant, Fixture.labels(number), [(start, 1)])
                _ = try await fixture.ingester.write(batch)
            }
        }
        // With four ingesters and two copies, each ingester's share of the global limit is half, so 4 of the 8 series.
        fixture.ingester.setRingShare(RingShare(ingesterCount: 4, replicationFactor: 2))
        #expect(
            fixture.ingester.limitUsage == [
                LimitUsage(tenant: limited, limit: "max_series_per_user", ratio: 0.3),
                LimitUsage(tenant: limited, limit: "max_global_series_per_user", ratio: 0.75),
            ]
        )
        let names = Set(TenantLimits.definitions.map(\.externalName))
        #expect(fixture.ingester.limitUsage.allSatisfy { names.contains($0.limit) })
    }

    @Test func `the oldest sample that is in no block is known until everything is stored`()
        async throws
    {
        let fixture = Fixture()
        let ingester = fixture.ingester
        #expect(ingester.unstoredSince == nil)
        fixture.clock.setWallClock(start + 1000)
        _ = try await ingester.write(WriteBatch(.anonymous, Fixture.labels(1), [(start, 1)]))
        #expect(ingester.unstoredSince == start + 1000)
        let next = start + Fixture.window
        fixture.clock.setWallClock(next + Fixture.flushDelay)
        _ = try await ingester.write(WriteBatch(.anonymous, Fixture.labels(1), [(next, 1)]))
        fixture.store.fail(for: nil)
        _ = await ingester.flushDue()
        #expect(ingester.unstoredSince == start + 1000)
        fixture.store.fail(for: [])
        fixture.clock.advance(by: .milliseconds(FlushBackoff.longest))
        _ = await ingester.flushDue()
        #expect(ingester.unstoredSince == next)
        // A late sample must not move `unstoredSince` back to the sample's old timestamp.
        _ = try await ingester.write(WriteBatch(.anonymous, Fixture.labels(2), [(start, 1)]))
        #expect(try #require(ingester.unstoredSince) > start + 1000)
        _ = await ingester.flushAll()
        #expect(ingester.unstoredSince == nil)
    }
}
