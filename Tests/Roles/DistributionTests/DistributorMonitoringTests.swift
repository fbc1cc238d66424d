import ClusterInterface
import HashRing
import MetricsModel
import TestSupport
import Testing

@testable import Distribution

/// A distributor reports refused writes, the use of rate limits and the loss of its quorum.
@Suite struct DistributorMonitoringTests {
    @Test func `refused writes are reported once for each tenant and reason in a minute`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        let distributor = cluster.distributor
        var writer = TestCluster.request(series: 0..<3)
        writer.series([("job", "nameless")], [(TestCluster.now, 1), (TestCluster.now + 1, 2)])
        _ = try await cluster.push(writer, tenant: TenantID("b"))
        cluster.ingesters[0].set { $0.fails = true }
        for _ in 0..<3 {
            _ = try? await cluster.push(TestCluster.request(series: 0..<5), tenant: TenantID("a"))
        }
        let first = distributor.refusedWrites(uptime: 0)
        #expect(first.map(\.tenant) == ["a", "b"])
        #expect(first.map(\.reason) == ["unavailable", "missing_metric_name"])
        #expect(first.map(\.requests) == [3, 1])
        #expect(first.map(\.samples) == [15, 2])
        #expect(first[0].error.contains("disk is away"), "\(first)")

        _ = try? await cluster.push(TestCluster.request(series: 0..<5), tenant: TenantID("a"))
        #expect(distributor.refusedWrites(uptime: 59_999).isEmpty)
        #expect(distributor.refusedWrites(uptime: 60_000).map(\.requests) == [1])
        #expect(distributor.refusedWrites(uptime: 120_000).isEmpty)
        _ = try? await cluster.push(TestCluster.request(series: 0..<5), tenant: TenantID("a"))
        #expect(distributor.refusedWrites(uptime: 120_001).map(\.samples) == [5])
    }

    @Test func `invented tenants cost no memory`() {
        let reports = RefusalReports()
        for number in 0..<2 * RefusalReports.maximumCount {
            reports.note("malformed", of: "\(number)", samples: 1) { "" }
        }
        let refused = reports.take(at: 0)
        #expect(refused.count == RefusalReports.maximumCount + 1)
        #expect(refused.last?.tenant == "other tenants")
        #expect(refused.last?.requests == RefusalReports.maximumCount)
    }

    @Test func `the use of a rate is known for tenants that have one`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        _ = try await cluster.push(TestCluster.request(series: 0..<3))
        #expect(cluster.distributor.limitUsage(now: TestCluster.now).isEmpty)
        var limits = TenantLimits()
        limits.ingestionRate = 1
        limits.ingestionBurstSize = 100
        _ = try await cluster.push(TestCluster.request(series: 0..<30), limits: limits)
        #expect(
            cluster.distributor.limitUsage(now: TestCluster.now) == [
                LimitUsage(tenant: .anonymous, limit: "ingestion_rate", ratio: 0.5)
            ]
        )
        #expect(TenantLimits.definitions.contains { $0.externalName == "ingestion_rate" })
    }

    @Test func `writes have an obstacle once two of three ingesters are missing`() throws {
        let cluster = TestCluster(ingesters: 3, replicationFactor: 3)
        let distributor = cluster.distributor
        #expect(distributor.writeObstacle == nil)
        cluster.ingesters[0].set { $0.unreachableCause = "connection refused" }
        #expect(distributor.writeObstacle == nil)
        cluster.ingesters[1].set { $0.unreachableCause = "connection refused" }
        let unreachable = try #require(distributor.writeObstacle)
        #expect(unreachable.ingesterCount == 3)
        #expect(unreachable.missing.map(\.cause) == ["connection refused", "connection refused"])

        for ingester in cluster.ingesters { ingester.set { $0.unreachableCause = nil } }
        cluster.setUnhealthy([1])
        #expect(distributor.writeObstacle == nil)
        cluster.setUnhealthy([1, 2])
        let silent = try #require(distributor.writeObstacle)
        #expect(silent.missing.map(\.member.instance) == ["ingester-1", "ingester-2"])
        #expect(silent.missing.allSatisfy { $0.cause == nil })
    }
}
