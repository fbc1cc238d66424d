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
        let divided = try writer.compressed.withUnsafeBytes {
            try router.divide(
                $0,
                by: RemoteWriteReader(.one),
                label: "ns",
                from: .anonymous,
                allowed: nil,
                now: TestCluster.now
            )
        }
        let ledger = cluster.distributor.ledger
        let received = ledger.size(of: .writes)
        cluster.ingesters[0].set { $0.isClosed = true }
        async let outcome = router.send(divided)
        try await eventually {
            cluster.ingesters[0].hasWaitingWrites && ledger.size(of: .writes) > received + 100_000
        }
        cluster.ingesters[0].open()
        #expect(try await outcome.samplesWritten == 1200)
        #expect(ledger.peak(of: .writes) < received + 200_000)
    }
}
