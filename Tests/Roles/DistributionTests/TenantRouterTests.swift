import ClusterInterface
import MetricsModel
import RemoteWrite
import Scheduling
import TestSupport
import Testing

@testable import Distribution

@Suite struct TenantRouterTests {
    @Test func `the relabelled parts of a request are not all in memory at once`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1) {
            $0.requestLimits.maximumBodySize = 100_000
        }
        // The rule writes 60 kB for each of 40 tenants.
        var (rule, limits, writer) = (RelabelRule(), TenantLimits(), WireWriter())
        (rule.targetLabel, rule.replacement) = ("added", String(repeating: "x", count: 2000))
        limits.relabeling = try Relabeling(rules: [rule], droppedLabels: [])
        for number in 0..<1200 {
            writer.series(
                [("__name__", "m"), ("n", "\(number)"), ("ns", "t\(number % 40)")],
                [(TestCluster.now, 1)]
            )
        }
        let router = TenantRouter(
            distributor: cluster.distributor,
            limits: LimitsTable(defaults: limits)
        )
        let divided = try divide(writer, by: router)
        let ledger = cluster.distributor.ledger
        let received = ledger.size(of: .writes)
        cluster.ingesters[0].set { $0.isClosed = true }
        let outcome = Task { try await router.send(divided) }
        try await eventually {
            cluster.ingesters[0].hasWaitingWrites && ledger.size(of: .writes) > received + 100_000
        }
        cluster.ingesters[0].open()
        #expect(try await outcome.value.samplesWritten == 1200)
        #expect(ledger.peak(of: .writes) < received + 200_000)
    }

    @Test func `the samples, exemplars and metadata of a dropped part count as discarded`()
        async throws
    {
        let factory = CountingFactory()
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1, metrics: factory) {
            $0.maximumLabelTenants = 1
        }
        var writer = WireWriter()
        for tenant in ["a", "b"] {
            writer.message(1) { series in
                series.label("__name__", "of_" + tenant)
                series.label("ns", tenant)
                for age: Int64 in [2, 1, 0] { series.sample(TestCluster.now - age, 1) }
                for age: Int64 in [1, 0] {
                    series.exemplar([("id", "1")], TestCluster.now - age, 1)
                }
            }
            writer.metadata(kind: 1, name: "of_" + tenant)
        }
        let router = TenantRouter(distributor: cluster.distributor, limits: LimitsTable())
        #expect(try await router.send(divide(writer, by: router)).samplesWritten == 3)
        let counts = ["samples", "exemplars", "metadata"].map {
            factory.count(
                "engram_distributor_\($0)_discarded_total",
                "tenant=anonymous",
                "reason=too_many_tenants"
            )
        }
        #expect(counts == [3, 2, 1])
    }

    @Test func `a silent tenant stops counting a day after the clock is corrected`() throws {
        let (silent, other) = (try TenantID("a"), try TenantID("b"))
        let day: Int64 = 86_400_000
        var tenants = LabelTenants()
        let answers = [
            tenants.admit(silent, limit: 1, at: TestCluster.now + day),
            tenants.admit(other, limit: 1, at: TestCluster.now),
            tenants.admit(other, limit: 1, at: TestCluster.now + day - 60_000),
            tenants.admit(other, limit: 1, at: TestCluster.now + day),
        ]
        #expect(answers == [true, false, false, true])
    }

    private func divide(
        _ writer: WireWriter,
        by router: TenantRouter
    ) throws -> TenantRouter.Divided {
        try writer.compressed.withUnsafeBytes {
            try router.divide(
                $0,
                by: RemoteWriteReader(.one),
                label: "ns",
                from: .anonymous,
                allowed: nil,
                now: TestCluster.now
            )
        }
    }
}
