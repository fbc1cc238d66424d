import Foundation
import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct RestoredStoreTests {}
}

extension EnduranceTests.RestoredStoreTests {
    @Test(.timeLimit(.minutes(4)))
    func `ingesters register again after the store was restored to an earlier state`() throws {
        let cluster = try ChaosCluster()
        // Each ingester starts for the second time.
        for ingester in cluster.ingesters {
            ingester.killNow()
            try ingester.launch()
        }
        try cluster.awaitReady()
        let load = ChaosLoad(cluster, tenants: 1)
        let report = ChaosReport()
        let (writes, reads) = try load.run {
            try load.awaitWriters(report)
            try Self.awaitEpoch(2, in: cluster)
            // Simulate the restore of a backup from before the second start, when each ingester had epoch 1.
            try cluster.postgres.query(
                "update ring_members set epoch = 1; update ring_epochs set epoch = 1",
                url: cluster.storeURL
            )
            // The ingesters remember the lost epoch 2, and skip it.
            try Self.awaitEpoch(3, in: cluster)
            try cluster.awaitReady()
            try cluster.postgres.query(
                "delete from ring_members; delete from ring_epochs",
                url: cluster.storeURL
            )
            try Self.awaitEpoch(4, in: cluster)
            try cluster.awaitReady()
            try load.awaitWriters(report)
        }
        for ingester in cluster.ingesters { #expect(ingester.isRunning) }
        #expect(reads.faults.isEmpty)
        #expect(Set(writes.refusals.keys).isSubset(of: [503]), "\(writes.texts)")
        // Queriers refuse reads of blocks until the ingesters have stored their blocks again.
        for querier in cluster.queriers {
            let queries = querier.queries(tenant: load.books[0].tenant)
            try eventually(within: 60, "answer from blocks: \(querier.log)", every: 0.1) {
                try queries.get("/api/v1/query", [("query", "chaos[1d]")]).isSuccess
            }
        }
        try load.checkEverything(report, "after the store went back")
    }

    /// Waits until the ring has all three ingesters with this epoch, and each of them has saved that on its disk.
    private static func awaitEpoch(_ epoch: Int, in cluster: ChaosCluster) throws {
        let expected = [String](repeating: "\(epoch)", count: 3)
        var epochs: [String] = []
        try eventually(within: 30, "epoch \(epoch) on the ring: \(epochs)", every: 0.1) {
            epochs = try cluster.postgres.query(
                "select epoch from ring_members order by instance",
                url: cluster.storeURL
            ).split(separator: "\n").map(String.init)
            return epochs == expected
        }
        for ingester in cluster.ingesters {
            let path = ingester.dataDirectory + "/known-ingesters"
            try eventually(within: 30, "epoch \(epoch) in \(path): \(epochs)", every: 0.1) {
                let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
                epochs = text.split(separator: "\n").map { String($0.split(separator: " ")[1]) }
                return epochs == expected
            }
        }
    }
}
