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
    func `a hanging ingester loses its name to a new one and stops, and nothing is lost`() throws {
        let cluster = try LocalCluster()
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try load.run(atLeast: 0.3)
        let older = cluster.ingesters[0]
        let newer = try cluster.ingester("ingester-a", zone: "a")
        try load.run {
            try Self.replace(older, by: newer)
            // Distributors learn the newer ingester's address when they next read the ring.
            try eventually(within: 60, "samples for the newer ingester", every: 0.05) {
                try newer.metric("engram_ingester_samples_appended_total") > 0
            }
            sleepSeconds(0.3)
        }
        try load.expectNoRefusal("while one takes the other's place")
        #expect(older.log.contains("another process has taken"), "\(older.log)")
        try cluster.awaitRing()
        try load.check("the newer serves")
        // A supervisor restarts the older process, which takes the name back when the newer one hangs.
        try load.run { try Self.replace(newer, by: older) }
        try cluster.awaitRing()
        try load.check("the older serves again, with its log")
    }

    /// Suspends `holder` during the start of `successor`, because an ingester that sends heartbeats keeps its name.
    private static func replace(_ holder: EngramProcess, by successor: EngramProcess) throws {
        do {
            holder.pause()
            defer { holder.resume() }
            try successor.start()
        }
        #expect(try holder.exitStatus(within: 30) == 1)
    }
}
