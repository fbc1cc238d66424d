import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(
        .tags(.startsClusters),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    struct RingOperationsTests {}
}

extension IntegrationTests.RingOperationsTests {
    private static let tenant = "operators"

    @Test func `an ingester stays read-only after a restart, and leaves on request`() throws {
        let cluster = try LocalCluster(frontCount: 1)
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try load.run(requests: 5)
        let ingester = cluster.ingesters[0]

        #expect(try ingester.send(.get("/ingester/mode")).text == "ACTIVE\n")
        #expect(try ingester.send(.post("/ingester/mode?mode=sleepy")).status == 400)
        #expect(try ingester.send(.post("/ingester/mode?mode=READONLY")).text == "READONLY\n")
        try cluster.awaitRing(1, "READONLY")
        try load.run(requests: 5)
        try load.check("one is read-only")
        #expect(try ingester.stop() == 0)
        try ingester.launch()
        // Check the store first, because other processes may still show the ingester's state from before the restart.
        try eventually(within: 60, "read-only ingester in the store") {
            try Self.ring(cluster).text.contains("READONLY")
        }
        try cluster.awaitRing(1, "READONLY")
        try load.check("read-only after a restart")
        let shown = try Self.ring(cluster)
        #expect(shown.status == 0)
        #expect(shown.text.contains("READONLY"), "\(shown.text)")

        #expect(try ingester.send(.post("/ingester/mode?mode=ACTIVE")).text == "ACTIVE\n")
        try cluster.awaitRing()
        try cluster.awaitConnections(tenant: "probe")

        let leaving = cluster.ingesters[2]
        try load.run {
            let answer = try leaving.send(.post("/ingester/shutdown"))
            #expect(answer.status == 204)
        }
        try load.check("one has left")
        #expect(leaving.isRunning)
        #expect(try leaving.send(.get("/ready")).status == 503)
        let left = try Self.ring(cluster).text
        #expect(!left.contains("ingester-c"), "\(left)")
        #expect(try leaving.stop() == 0)
    }

    @Test func `only a dead ingester can be removed from the ring`() throws {
        let cluster = try LocalCluster(frontCount: 1)
        let form = HTTPRequest.post("/ingester/ring", Array("forget=ingester-b".utf8))
            .with("Content-Type", "application/x-www-form-urlencoded")
        for process in [cluster.distributors[0], cluster.queriers[0], cluster.ingesters[0]] {
            let answer = try process.send(form)
            #expect(answer.status == 409)
            #expect(answer.text.hasPrefix("ingester-b stays on the ring: its last heartbeat is"))
        }
        func forget(_ arguments: [String]) throws -> CommandRun {
            try Self.ring(cluster, ["forget", "ingester-b"] + arguments)
        }
        let living = try forget(["--replication-factor", "3"])
        #expect(living.status == 1)
        #expect(
            living.text.contains("ingester-b stays on the ring: its last heartbeat is"),
            "\(living.text)"
        )
        #expect(try forget(["--force"]).status == 1)
        #expect(try forget([]).status == 64)

        cluster.ingesters[1].killNow()
        let timeout = ["--dead-after", "1"]
        // `engram ring` reports the killed ingester as dead only once its last heartbeat is a second old.
        try eventually(within: 60, "death", every: 0.2) {
            try Self.ring(cluster, timeout).text.contains("ingester-b is dead and kept")
        }
        #expect(try forget(["--replication-factor", "3"] + timeout).status == 1)
        // The replication factor that is recorded in the ring takes precedence over the flag.
        #expect(
            try !forget(["--replication-factor", "1"] + timeout).text.contains(
                "replicationFactor 1"
            )
        )
        let single = try CommandRun([
            "--store-url", cluster.storeURL, "--http-listen", "127.0.0.1:0", "--data-directory",
            cluster.queriers[0].folder.file("single"),
        ])
        #expect(
            single.status == 1 && single.text.contains("a cluster uses this database"),
            "\(single.text)"
        )
        let forced = try forget(["--force"] + timeout)
        #expect(forced.status == 0)
        #expect(
            forced.text.contains("ingester-b was removed from the ring, although"),
            "\(forced.text)"
        )
        // The removed ingester rejoins the ring with new tokens, and serves the samples in its write-ahead log.
        try cluster.ingesters[1].start()
        try cluster.awaitRing()
    }

    @Test func `scripts for Cortex find the statistics of tenants, and make an ingester leave`()
        throws
    {
        let cluster = try LocalCluster(frontCount: 1)
        try cluster.awaitConnections(tenant: "probe")
        var body = WriteRequestEncoder()
        for number in 0..<10 {
            body.add(["__name__": "m", "n": "\(number)"], timestamp: Moment.now, value: 1)
        }
        #expect(try cluster.send(.push(body).tenant(Self.tenant)).status == 204)
        for process in [cluster.distributors[0], cluster.queriers[0]] {
            // The third ingester may get its copy a moment later.
            try eventually(within: 60, "ten series") {
                try process.send(.get("/api/v1/user_stats").tenant(Self.tenant)).text
                    .contains(#""numSeries":10,"#)
            }
            let all = try process.send(.get("/all_user_stats")).text
            #expect(all.contains(#"{"userID":"operators","#) && all.contains(#""numSeries":30,"#))
        }
        // Request the shutdown with GET, as an HTTP lifecycle hook of Kubernetes does.
        #expect(try cluster.ingesters[2].send(.get("/ingester/shutdown")).status == 204)
        #expect(try !Self.ring(cluster).text.contains("ingester-c"))
    }

    private static func ring(
        _ cluster: LocalCluster,
        _ arguments: [String] = []
    ) throws -> CommandRun {
        try CommandRun(["ring"] + arguments + ["--store-url", cluster.storeURL])
    }

    @Test func `a value that is refused after a restart does not replace the acknowledged one`()
        throws
    {
        let (cluster, time) = (try LocalCluster(frontCount: 1), Moment.now)
        func write(_ value: Double, as tenant: String) throws -> HTTPAnswer {
            var body = WriteRequestEncoder()
            body.add(["__name__": "m"], timestamp: time, value: value)
            return try cluster.send(HTTPRequest.push(body).tenant(tenant))
        }
        let tenants = (0..<10).map { "t\($0)" }
        try cluster.awaitConnections(tenant: "probe")
        for tenant in tenants + tenants { #expect(try write(50, as: tenant).status == 204) }
        #expect(try cluster.ingesters[0].stop() == 0)
        try cluster.start()
        try cluster.awaitConnections(tenant: "probe")
        for tenant in tenants {
            let answer = try write(99, as: tenant)
            #expect(
                answer.status == 400 && !answer.text.contains("not confirmed"),
                "\(answer.text)"
            )
        }
        try cluster.flush()
        for tenant in tenants {
            #expect(
                try cluster.queriers[0].queries(tenant: tenant).instant("m == 50", at: time).count
                    == 1
            )
        }
    }

    @Test func `no other server stays on the database of a single engram`() throws {
        let store = ["--store-url", try ThrowawayPostgres.shared.get().freshDatabase()]
        let first = try EngramProcess.single(store)
        try eventually(within: 60, "the lease") {
            try ThrowawayPostgres.shared.get().query(
                "set engram.all_tenants = 'on'; select count(*) from leases where name like 'single/%'",
                url: store[1]
            ).hasSuffix("1")
        }
        let others = [
            try EngramProcess(.engram, store),
            try EngramProcess(.querier, store + ["--auth-mode", "header"]),
        ]
        for other in others { try other.launch() }
        for other in others {
            #expect(
                try other.exitStatus() == 1 && other.log.contains("the single engram"),
                "\(other.log)"
            )
        }
        #expect(!others.contains { $0.wholeLog.contains("listening") })
        #expect(try first.stop() == 0)
    }
}
