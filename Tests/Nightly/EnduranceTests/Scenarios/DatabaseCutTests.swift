import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// Tests with a database that is unreachable or slow to reach.
    ///
    /// The database runs on another host, because a process would notice a broken loopback connection at once.
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct DatabaseCutTests {}
}

extension EnduranceTests.DatabaseCutTests {
    private static let tenant = "cut"
    /// How far samples may be in the future.
    private static let grace = ["--limits-creation-grace-period", "12s"]

    @Test(.timeLimit(.minutes(10)))
    func `after a rollout a cut of the network to the database stops neither queries nor writes`()
        throws
    {
        let host: IsolatedHost
        do {
            host = try IsolatedHost()
        } catch {
            try Test.cancel("the machine allows no network of its own: \(error)")
        }
        let cluster = try LocalCluster(
            Self.grace,
            ingesters: Self.grace,
            databaseHost: host,
            heartbeatTimeout: "3s",
            ownsPostgres: true
        )
        // The ingesters cannot know which samples were stored before their first start. Because of `grace`, those
        // samples may have timestamps up to 12 s after that start. The queries below reach back 2 s, so wait until
        // their time range begins after those timestamps.
        sleepSeconds(15)
        for process in cluster.ingesters + cluster.queriers { #expect(try process.stop() == 0) }
        try cluster.start()
        try cluster.awaitConnections(tenant: Self.tenant)
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try Self.push(to: cluster)

        try host.cutOff()
        try load.run {
            // Only the first query has to find out that the database is away.
            try Self.expectRecentSample(in: cluster)
            // Later queries must not wait for the database; one that did would take more than 2 s. A busy machine can
            // be that slow too, so try several times.
            try eventually(within: 60, "write and query that do not wait for the database") {
                try ContinuousClock().measure { try Self.expectRecentSample(in: cluster) }
                    < .seconds(2)
            }
            // Make the outage last longer than the heartbeat timeout.
            sleepSeconds(4)
            try host.connect()
            sleepSeconds(4)
        }
        try load.expectNoRefusal("while the database is away, and when it is back")
        try cluster.awaitRing()
        try eventually(within: 30, "answers after the outage", every: 0.3) {
            (try? load.check("back")) != nil
        }
    }

    @Test(.timeLimit(.minutes(10)))
    func `a database that is far away slows down neither writes nor queries of recent samples`()
        throws
    {
        let host: IsolatedHost
        do {
            host = try IsolatedHost()
        } catch {
            try Test.cancel("the machine allows no network of its own: \(error)")
        }
        let postgres = try ThrowawayPostgres.start(on: host)
        let near = try postgres.freshDatabase()
        // Over the high-latency link, the migrations would exceed the startup timeout.
        let migrated = try CommandRun(["migrate", "--store-url", near])
        try #require(migrated.status == 0, "\(migrated.text)")
        let server = try #require(postgres.port)
        let line = try DelayedPort(of: server, on: host, seconds: 0.15)
        let engram = try EngramProcess.single([
            "--store-url", near.replacing(":\(server)/", with: ":\(line.port)/"),
        ])
        var body = WriteRequestEncoder()
        body.add(["__name__": "recent"], timestamp: Moment.now, value: 1)
        // A round trip to the database takes 0.3 s, so a write that is quicker than that has not waited for it.
        var quickCount = 0
        try eventually(within: 60, "20 writes that do not wait for the database") {
            let began = ContinuousClock.now
            let answer = try engram.send(.push(body))
            #expect(answer.status == 204)
            if ContinuousClock.now - began < .milliseconds(300) { quickCount += 1 }
            return quickCount == 20
        }
        try engram.flush()
        #expect(try engram.queries().instant("recent", at: Moment.now).count == 1)
        try eventually(within: 60, "the clock of the database", every: 0.2) {
            (try? engram.metric("engram_store_clock_offset_seconds")) != nil
        }
        #expect(try engram.metric("engram_store_up") == 1)
        #expect(try abs(engram.metric("engram_store_clock_offset_seconds")) < 1)
        #expect(try engram.stop() == 0)
    }

    /// - Returns: The time of the sample.
    @discardableResult
    private static func push(to cluster: LocalCluster) throws -> Int64 {
        let time = Moment.now
        var body = WriteRequestEncoder()
        body.add(["__name__": "recent"], timestamp: time, value: 1)
        #expect(try cluster.send(HTTPRequest.push(body).tenant(tenant)).status == 204)
        return time
    }

    /// Writes a sample, and queries the two seconds up to it.
    private static func expectRecentSample(in cluster: LocalCluster) throws {
        let time = Double(try push(to: cluster)) / 1000
        let answer = try cluster.queriers[0].queries(tenant: tenant).get(
            "/api/v1/query",
            [("query", "count_over_time(recent[2s])"), ("time", "\(time + 0.01)")]
        )
        #expect(answer.status == 200, "\(answer.text)")
        #expect(answer.text.contains("\"value\":"), "\(answer.text)")
    }
}
