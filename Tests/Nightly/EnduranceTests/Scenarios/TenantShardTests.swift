import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    /// Tenants that use only some ingesters of a cluster.
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct TenantShardTests {}
}

extension EnduranceTests.TenantShardTests {
    private static let tenant = "sharded"

    /// Two ingesters in each of three zones.
    ///
    /// The size of the tenant's shard is in a file that is read ten times a second.
    private struct Shards {
        let cluster: LocalCluster
        private let folder: ScratchFolder

        init(size: Int) throws {
            folder = try ScratchFolder("shards")
            try Self.write(size, in: folder)
            let flags = [
                "--limits-overrides-file", folder.file("overrides.yaml"),
                "--limits-overrides-reload-interval", "100ms",
            ]
            cluster = try LocalCluster(
                flags,
                queriers: flags,
                ingesters: flags,
                ingestersPerZone: 2
            )
        }

        func resize(_ size: Int) throws { try Self.write(size, in: folder) }

        /// Longer than writes and queries need to use a new size only: twice twelve reads of the file, and twelve of
        /// the ring.
        func settle() { breathe(8) }

        /// The number of samples that each ingester has received; only this tenant sends any.
        func taken() -> [Double] {
            cluster.ingesters.map {
                (try? $0.metric("engram_ingester_samples_appended_total")) ?? 0
            }
        }

        /// The ingesters that have received samples since then.
        func takers(since before: [Double]) -> [Int] {
            let now = taken()
            return now.indices.filter { now[$0] > before[$0] }
        }

        private static func write(_ size: Int, in folder: ScratchFolder) throws {
            try folder.write(
                """
                overrides:
                  \(EnduranceTests.TenantShardTests.tenant):
                    ingestion_tenant_shard_size: \(size)

                """,
                to: "overrides.yaml"
            )
        }
    }

    @Test(.timeLimit(.minutes(10)))
    func `writes use only the shard, and no query is incomplete while its size changes`() throws {
        let shards = try Shards(size: 3)
        let cluster = shards.cluster
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        let begin = shards.taken()
        try load.run(atLeast: 0.5)
        try load.expectNoRefusal("size 3")
        try load.check("size 3")
        let small = shards.takers(since: begin)
        #expect(small.count == 3)
        // One ingester in each zone.
        #expect(Set(small.map { $0 / 2 }).count == 3)
        try cluster.flush()
        try load.check("size 3, stored")

        for size in [6, 3] {
            try load.run(atLeast: 0.3)
            try Self.resize(shards, to: size, under: &load)
            try load.expectNoRefusal("size \(size)")
            try load.check("size \(size)")
            try cluster.flush()
        }

        shards.settle()
        let settledAt = QueryClient.seconds(Moment.now)
        try load.run(atLeast: 0.3)
        try cluster.flush()
        try eventually(within: 60, "heartbeats that tell of the flush", every: 0.1) {
            let stored = "stored_through > to_timestamp(\(settledAt))"
            let query = "select count(*) from ring_members where \(stored)"
            return try cluster.sql(query) == "6"
        }
        // A query reads the ring itself if the querier's copy is older than three polls.
        breathe(1)
        for (index, ingester) in cluster.ingesters.enumerated() where !small.contains(index) {
            ingester.killNow()
        }
        // One ingester in each zone is dead, and this tenant is not affected.
        try load.run(atLeast: 0.5)
        try load.expectNoRefusal("half of the ingesters dead")
        try load.check("half of the ingesters dead")
        let other = try cluster.queriers[0].queries(tenant: "other")
            .get("/api/v1/query", [("query", "up")])
        #expect(other.status == 503, "a tenant on all ingesters misses some: \(other.text)")
    }

    /// Changes the size under load.
    ///
    /// Meanwhile it queries earlier samples from both queriers.
    private static func resize(_ shards: Shards, to size: Int, under load: inout ClusterLoad) throws
    {
        let settled = try SettledAnswer(load, of: tenant, in: shards.cluster)
        try settled.expectNoOther("size \(size)") {
            try load.run {
                let before = shards.taken()
                try shards.resize(size)
                breathe(4)
                try eventually(within: 60, "samples for \(size) ingesters", every: 0.1) {
                    shards.takers(since: before).count >= size
                }
            }
        }
    }
}
