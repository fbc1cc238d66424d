import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// Servers with a real bucket that fails.
    @Suite(
        .enabled(if: ThrowawayS3.Product.minio.unavailableReason == nil, "minio is not installed")
    )
    struct BucketOutageTests {}
}

extension EnduranceTests.BucketOutageTests {
    private static let day: Int64 = 86_400_000
    private static let today = Moment.now / day * day

    @Test(.timeLimit(.minutes(4)))
    func `a bucket that is away or hangs fails only what needs old blocks`() throws {
        let server = try ThrowawayS3(.minio)
        let bucket = server.flags(bucket: try server.makeBucket())
        let engram = try EngramProcess.single(
            bucket + [
                "--compactor-interval=1s", "--objects-move-after=5d",
                "--querier-disk-cache-size=16777216",
            ]
        )
        let store = ["--data-directory", engram.folder.file("data")]
        for age: Int64 in [11, 10, 4] { try write(daysAgo: age, to: engram) }
        try eventually(within: 60, "two moves: \(engram.log)", every: 0.3) {
            try CommandRun(["blocks", "list"] + store).text.matches(of: /bucket\n/).count == 2
        }
        let unset = try CommandRun(["blocks", "verify"] + store)
        #expect(
            unset.status == 1 && unset.text.contains("but store.objects is not set"),
            "\(unset)"
        )
        try restart(engram)
        #expect(try ask(daysAgo: 11, engram).text.contains(#""48""#))

        server.kill()
        try restart(engram)
        // The 11-day-old block is read from the disk cache, and the 4-day-old block from the database.
        for age: Int64 in [11, 4] { #expect(try ask(daysAgo: age, engram).text.contains(#""48""#)) }
        let refused = try ask(daysAgo: 10, engram)
        #expect(
            refused.status == 503 && refused.text.contains("the bucket s3://test-"),
            "\(refused.text)"
        )
        try eventually(within: 60, "sign of the outage") {
            (try? engram.metric("engram_objects_up")) == 0
        }
        #expect(try engram.send(.get("/ready")).status == 200)
        let doctor = try CommandRun(
            ["doctor", "--url", "http://127.0.0.1:\(engram.port)"] + store + bucket
        )
        #expect(doctor.text.contains("Moved blocks cannot be read: the bucket"), "\(doctor.text)")
        #expect(doctor.text.contains("cannot read the bucket, so"), "\(doctor.text)")

        try server.restart()
        try eventually(within: 60, "end of the outage") {
            try engram.metric("engram_objects_up") == 1
        }
        #expect(try ask(daysAgo: 10, engram).text.contains(#""48""#))
        try exportAndImport(engram, store + bucket)

        // Pause the bucket and request a deletion, so that the compactor has to wait for the bucket. Recent blocks must
        // still be merged meanwhile.
        server.pause()
        defer { server.resume() }
        let deletion = try engram.send(
            .post(
                "/prometheus/api/v1/admin/tsdb/delete_series?match[]=moved&end=\((Self.today - 9 * Self.day) / 1000)"
            )
        )
        try #require(deletion.status == 204, "\(deletion.text)")
        try write(daysAgo: 3, to: engram)
        try eventually(within: 25, "merge: \(engram.log)") {
            engram.wholeLog.contains("merged recent blocks")
        }
        #expect(try engram.stop() == 0)
    }

    @Test(
        .timeLimit(.minutes(4)),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    func `queriers move and read blocks, and ingesters flush without the bucket`() throws {
        let server = try ThrowawayS3.shared(.minio)
        let cluster = try LocalCluster(
            [],
            queriers: server.flags(bucket: try server.makeBucket()) + ["--compactor-interval=1s"]
        )
        try cluster.awaitConnections(tenant: "probe")
        let start = Self.today - 10 * Self.day
        // The second sample falls into the window of the moved block, and waits in the database for more late samples.
        for number in 1...2 {
            var body = WriteRequestEncoder()
            body.add(["__name__": "moved"], timestamp: start + Int64(number) * 1000, value: 1)
            try #require(try cluster.send(HTTPRequest.push(body).tenant("a")).status == 204)
            for ingester in cluster.ingesters { try ingester.flush() }
            try eventually(within: 60, "move", every: 0.2) {
                cluster.queriers.contains { $0.wholeLog.contains("moved block into") }
            }
        }
        for querier in cluster.queriers {
            let found = try querier.queries(tenant: "a").samples("moved", start...start + 9999)
            #expect(found.first?.values?.count == 2)
            #expect(try querier.metric("engram_objects_up") == 1)
        }
        for process in cluster.all { process.killNow() }
    }

    @Test(.timeLimit(.minutes(3)))
    func `a block whose object is lost can be given up, with a warning`() throws {
        let server = try ThrowawayS3.shared(.minio)
        let name = try server.makeBucket()
        let bucket = server.flags(bucket: name)
        let engram = try EngramProcess.single(bucket + ["--compactor-interval=1s"])
        let store = ["--data-directory", engram.folder.file("data")] + bucket
        try write(daysAgo: 10, to: engram)
        try eventually(within: 60, "move: \(engram.log)", every: 0.3) {
            try CommandRun(["blocks", "list"] + store).text.contains("bucket\n")
        }
        try #require(try engram.stop() == 0)
        let objects = try server.keys(in: name).filter {
            $0.contains(#/anonymous/\d+/[0-9a-f]{32}-[0-9a-f]{16}$/#)
        }
        let key = try #require(objects.first)
        let drop = ["blocks", "drop", "--block", String(key.suffix(49).prefix(32))] + store
        let refused = try CommandRun(drop)
        #expect(refused.status == 1 && refused.text.contains("is not damaged"), "\(refused)")

        try server.remove(key, from: name)
        let dropped = try CommandRun(drop)
        #expect(dropped.status == 0 && dropped.text.contains("with 48 samples"), "\(dropped)")
        #expect(dropped.text.contains("run engram blocks recover"), "\(dropped)")
        try engram.start()
        try eventually(within: 60, "the warning") {
            let answer = try ask(daysAgo: 10, engram)
            return answer.status == 200 && answer.text.contains("a block that held them was lost")
        }
    }

    /// Checks that export and import both read the blocks that were moved to the bucket.
    ///
    /// The export must contain their samples, and importing that export must add no block.
    private func exportAndImport(_ engram: EngramProcess, _ store: [String]) throws {
        let file = engram.folder.file("export.json")
        let exported = try CommandRun([
            "export", "--url", "http://127.0.0.1:\(engram.port)", "--format", "json", "--output",
            file,
        ])
        #expect(exported.status == 0 && exported.text.contains("144 samples"), "\(exported)")
        let before = try CommandRun(["blocks", "list"] + store)
        let imported = try CommandRun(
            ["import", file] + store,
            environment: ["HOME": engram.folder.path]
        )
        #expect(imported.status == 0, "\(imported)")
        #expect(try CommandRun(["blocks", "list"] + store) == before)
    }

    @Test func `a bucket without credentials stops a server, but no command that needs none`()
        throws
    {
        let folder = try ScratchFolder("bucket")
        let flags = [
            "--data-directory", folder.path, "--store-objects=s3://blocks",
            "--objects-endpoint=http://127.0.0.1:\(try LoopbackPort.free())",
        ]
        let home = ["HOME": folder.path]
        let server = try CommandRun(
            flags + ["--http-listen=127.0.0.1:\(try LoopbackPort.free())"],
            environment: home
        )
        #expect(server.status == 78, "\(server)")
        #expect(try CommandRun(["migrate"] + flags, environment: home).status == 0)
        let sweep = try CommandRun(["blocks", "sweep"] + flags, environment: home)
        #expect(sweep.status == 1 && sweep.text.contains("credentials"), "\(sweep)")
    }

    private func restart(_ engram: EngramProcess) throws {
        try #require(try engram.stop() == 0)
        try engram.start()
    }

    private func ask(daysAgo: Int64, _ engram: EngramProcess) throws -> HTTPAnswer {
        let end = Self.today - (daysAgo - 1) * Self.day - 1000
        return try engram.queries().get(
            "/api/v1/query",
            [("query", "count_over_time(moved[86000s])"), ("time", QueryClient.seconds(end))]
        )
    }

    private func write(daysAgo: Int64, to engram: EngramProcess) throws {
        let start = Self.today - daysAgo * Self.day + 900_000
        var body = WriteRequestEncoder()
        body.add(
            Labels([("__name__", "moved"), ("day", "\(daysAgo)")]),
            (0..<48).map { Sample(timestamp: start + $0 * 1_800_000, value: 1) }
        )
        try #require(try engram.send(.push(body)).status == 204)
        try engram.flush()
    }
}
