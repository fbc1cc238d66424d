import ProcessSupport
import TestSupport
import Testing

/// Checks that the three executables work together on a real PostgreSQL.
@Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
struct SmokeTests {
    @Test func `a cluster that is killed answers with exactly the written samples`() throws {
        let cluster = try LocalCluster(frontCount: 1)
        var load = ClusterLoad(cluster, tenant: "smoke")

        try load.run(requests: 3)
        try load.expectNoRefusal("before the flush")
        try load.check("in memory")

        try cluster.flush()
        let blocks = try cluster.ingesters.map {
            try $0.metric("engram_ingester_blocks_flushed_total")
        }
        #expect(blocks.reduce(0, +) > 0)

        // Only the write-ahead logs have these samples when the processes die.
        try load.run(requests: 3)
        try load.expectNoRefusal("after the flush")
        for process in cluster.all { process.killNow() }

        try cluster.start()
        try load.check("from blocks and replayed logs")
    }
}
