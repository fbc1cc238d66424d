import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct ScaleTests {}
}

extension EnduranceTests.ScaleTests {
    private static let tenant = "scale"

    @Test(.timeLimit(.minutes(10)))
    func `of two processes with one identity the older one stops, and nothing is lost`() throws {
        let cluster = try LocalCluster()
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try load.run(atLeast: 0.3)
        let older = cluster.ingesters[0]
        let newer = try cluster.ingester("ingester-a", zone: "a")
        try load.run {
            try newer.start()
            #expect(try older.exitStatus(within: 30) == 1)
            // Distributors learn of its address with their next read of the ring.
            try eventually(within: 60, "samples for the newer ingester", every: 0.05) {
                try newer.metric("engram_ingester_samples_appended_total") > 0
            }
            sleepSeconds(0.3)
        }
        try load.expectNoRefusal("while one takes the other's place")
        #expect(older.log.contains("another process has taken"), "\(older.log)")
        try cluster.awaitRing()
        try load.check("the newer serves")
        // A supervisor restarts the older process, which then takes the identity back.
        try load.run {
            try older.start()
            #expect(try newer.exitStatus(within: 30) == 1)
        }
        try cluster.awaitRing()
        try load.check("the older serves again, with its log")
    }
}
