import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// Processes whose database is replaced by a standby that lags.
    @Suite(
        .tags(.startsClusters),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    struct FailoverTests {
        private let primary: ThrowawayPostgres
        private let standby: ThrowawayPostgres
        private let database: String
        /// The `--store-url` flag with a URL that lists both the primary and the standby.
        private let store: [String]
        private let start = Moment.now - 60_000

        init() throws {
            primary = try ThrowawayPostgres.start(settings: ["fsync=off"])
            database = try primary.freshDatabase()
            standby = try primary.startStandby(settings: ["fsync=off"])
            store = ["--store-url", ThrowawayPostgres.url(database, on: [primary, standby])]
        }
    }
}

extension IntegrationTests.FailoverTests {
    private static let seriesCount = 30

    private func beginLag() throws {
        try standby.catchUp(with: primary)
        try standby.cutOff()
    }

    private func failOver() throws {
        primary.stopImmediately()
        try standby.promote()
    }

    /// Writes one sample of each series.
    private func write(_ second: Int64, to process: EngramProcess, token: String? = nil) throws {
        var body = WriteRequestEncoder()
        for number in 0..<Self.seriesCount {
            body.add(
                ["__name__": "m", "n": "\(number)"],
                timestamp: start + second * 1000,
                value: 1
            )
        }
        try eventually(within: 60, "accepted write", every: 0.2) {
            try process.send(Self.signed(token, .push(body))).status == 204
        }
    }

    private static func signed(_ token: String?, _ request: HTTPRequest) -> HTTPRequest {
        request.tenant("a").with("Authorization", token.map { "Bearer \($0)" })
    }

    /// The query of all samples.
    private var samples: [(String, String)] {
        [("query", "m[1m]"), ("time", QueryClient.seconds(start + 30_000))]
    }

    /// The number of samples in the first answer with status 200.
    private func sampleCount(in process: EngramProcess, token: String? = nil) throws -> Int {
        var body: [UInt8] = []
        try eventually(within: 90, "answer in \(process.log)", every: 0.05) {
            let answer = try process.send(
                Self.signed(token, .get("/prometheus/api/v1/query", samples))
            )
            body = Array(answer.body)
            return answer.status == 200
        }
        let series = try JSONDecoder().decode(QueryAnswer.self, from: Data(body)).sorted
        return series.reduce(0) { $0 + ($1.values?.count ?? 0) }
    }

    private func awaitLog(_ text: String, in process: EngramProcess) throws {
        try eventually(within: 60, "\"\(text)\" in \(process.log)", every: 0.1) {
            let log = try? String(contentsOfFile: process.folder.file("log"), encoding: .utf8)
            return log?.contains(text) == true
        }
    }

    @Test func `a cluster loses nothing in a failover, and does not return to the former primary`()
        throws
    {
        let common = store + ["--ring-poll-interval", "300ms", "--ring-heartbeat-timeout", "120s"]
        let ingesters = try ["a", "b", "c"].map { name in
            let rpc = "127.0.0.1:\(try LoopbackPort.free())"
            let own = [
                "--rpc-listen", rpc, "--ring-advertise", rpc, "--ring-zone", name,
                "--ring-instance-id", name, "--ring-heartbeat-interval", "500ms",
            ]
            return try EngramProcess(.ingester, common + own)
        }
        let serving = common + ["--auth-mode", "header", "--http-drain-delay", "0"]
        let (distributor, querier) = (
            try EngramProcess(.distributor, serving), try EngramProcess(.querier, serving)
        )
        let all = ingesters + [distributor, querier]
        for process in all { try process.launch() }
        for process in all { try process.waitUntilReady() }
        try write(1, to: distributor)
        #expect(
            try CommandRun.doctor(store).text.contains("1 standby, but commits wait for none")
        )

        try beginLag()
        try write(2, to: distributor)
        for ingester in ingesters { try ingester.flush() }
        #expect(try sampleCount(in: querier) == 2 * Self.seriesCount)
        // The first ingester to flush has stored the samples on behalf of all replicas. Kill that ingester.
        ingesters[0].killNow()
        try eventually(within: 60, "progress beyond the flush", every: 0.2) { [time = Moment.now] in
            let progress = try primary.query("select max(progress) from store_terms", url: database)
            return Int64(progress) ?? 0 > time + 3000
        }
        try failOver()
        try awaitLog("the database went back", in: querier)
        try ingesters[0].launch()
        #expect(try sampleCount(in: querier) == 2 * Self.seriesCount)
        #expect(try ingesters[0].metric("engram_ingester_blocks_stored_again_total") > 0)
        #expect(try querier.metric("engram_store_went_back_timestamp_seconds") > 0)

        try write(3, to: distributor)
        try ingesters[0].waitUntilReady()
        for ingester in ingesters { try ingester.flush() }
        try primary.startAgain()
        querier.killNow()
        try querier.start()
        #expect(try sampleCount(in: querier) == 3 * Self.seriesCount)
        let doctor = try CommandRun.doctor(store).text
        #expect(
            doctor.contains("2 servers of the URL accept writes") && doctor.contains("fsync = off")
        )
        let current = ThrowawayPostgres.url(database, on: [standby])
        #expect(try standby.query("select count(*) from data_losses", url: current) == "0")

        standby.stopImmediately()
        // Only the outdated former primary answers now. A querier that has lost its disk can learn that this server is
        // outdated only from the ingesters.
        querier.killNow()
        try querier.loseDisk()
        try FileManager.default.removeItem(atPath: querier.folder.file("log"))
        try querier.launch()
        try awaitLog("listening", in: querier)
        try eventually(within: 60, "a refusal in \(querier.log)", every: 0.05) {
            let answer = try querier.send(
                Self.signed(nil, .get("/prometheus/api/v1/query", samples))
            )
            try #require(answer.status == 503, "\(answer.text)")
            return answer.text.contains("but this process knows of timeline 2")
        }
        let outdated = try CommandRun.doctor(
            ["--dead-after", "1"]
                + store
        ).text
        #expect(
            outdated.contains("The ingesters a, b and c run, but")
                && outdated.contains("does not answer")
                && !outdated.contains("ring clear") && !outdated.contains("No distributor"),
            "\(outdated)"
        )
        ingesters[1].killNow()
        try FileManager.default.removeItem(atPath: ingesters[1].folder.file("log"))
        try ingesters[1].launch()
        try awaitLog("but this process knows of timeline 2", in: ingesters[1])

        // A distributor remembers the timeline without the help of ingesters.
        for process in all { process.killNow() }
        try FileManager.default.removeItem(atPath: distributor.folder.file("log"))
        try distributor.launch()
        try awaitLog("but this process knows of timeline 2", in: distributor)

        // The ingesters refuse the former primary, so their heartbeats there are old. When `engram restore` accepts
        // that server as a restored backup, it must still keep these ingesters on the ring.
        for ingester in ingesters {
            try FileManager.default.removeItem(atPath: ingester.folder.file("log"))
            try ingester.launch()
            try awaitLog("but this process knows of timeline 2", in: ingester)
        }
        _ = try primary.query(
            "update ring_members set heartbeat_at = heartbeat_at - interval '1 hour'",
            url: database
        )
        let restore = try CommandRun(["restore"] + store)
        #expect(
            restore.status == 0 && !restore.text.contains(/removed from the ring: [1-9]/),
            "\(restore)"
        )
    }

    @Test func `a distributor that restarts in a failover revokes a token again`() throws {
        func command(_ words: [String]) throws -> String {
            try Command.run([try Executable.engram.path] + words + store)
                .trimmingCharacters(in: .whitespacesAndNewlines)
        }
        _ = try command(["migrate"])
        let ids = try (0..<2).map { _ -> String in
            let token = try command(["tokens", "create", "--tenant", "a", "--scope", "write"])
            return String(token.split(separator: "_")[1])
        }
        let distributor = try EngramProcess(.distributor, store + ["--auth-mode", "token"])
        try distributor.launch()
        try awaitLog("access tokens read", in: distributor)
        // The distributor saves a revocation only if its previous read of the tokens was in the same database term. The
        // first read may begin before the term is known, so create another token and wait until it has been read.
        _ = try command(["tokens", "create", "--tenant", "a", "--scope", "write"])
        try awaitLog("access token created", in: distributor)

        try beginLag()
        _ = try command(["tokens", "revoke", ids[0]])
        let file = distributor.dataDirectory + "/last-known/engram-distributor/revoked-tokens"
        try eventually(within: 60, "the saved revocation", every: 0.1) {
            FileManager.default.fileExists(atPath: file)
        }
        distributor.killNow()
        try failOver()
        try distributor.launch()
        try awaitLog("access token revoked again", in: distributor)
        let list = try command(["tokens", "list"])
        #expect(!list.contains(ids[0]) && list.contains(ids[1]))
    }

    @Test
    func
        `after a failover revoked tokens stay refused, and rules and limits are those of the database`()
        throws
    {
        func command(_ words: [String]) throws -> String {
            try Command.run([try Executable.engram.path] + words + store)
                .trimmingCharacters(in: .whitespacesAndNewlines)
        }
        let engram = try EngramProcess.single(
            store + ["--auth-mode", "token"]
        )
        let create =
            ["tokens", "create", "--tenant", "a"]
            + ["read", "write", "rules"].flatMap { ["--scope", $0] }
        let (token, revoked) = (try command(create), try command(create))
        let id = String(revoked.split(separator: "_")[1])
        func rules(_ token: String) throws -> HTTPAnswer {
            try engram.send(Self.signed(token, .get("/prometheus/api/v1/rules")))
        }
        func hasLimit() throws -> Bool {
            try engram.send(Self.signed(token, .get("/api/v1/user_limits"))).text.contains("12345")
        }
        try write(1, to: engram, token: revoked)

        try beginLag()
        _ = try command(["tokens", "revoke", id])
        _ = try command(["tenants", "overrides", "set", "a", #"{"ingestion_rate": 12345}"#])
        let group = Array("{name: late, rules: [{record: r, expr: time()}]}".utf8)
        let request = Self.signed(token, .post("/prometheus/config/v1/rules/ns", group))
        #expect(try engram.send(request).status == 202)
        try eventually(within: 60, "changes in force", every: 0.1) {
            try rules(revoked).status == 401 && rules(token).text.contains("late")
                && hasLimit()
        }
        try write(2, to: engram, token: token)
        let flush = try command(["tokens", "create", "--all-tenants", "--scope", "admin"])
        try eventually(within: 60, "flush", every: 0.2) {
            try engram.send(Self.signed(flush, .post("/ingester/flush"))).status == 204
        }
        try failOver()

        #expect(try sampleCount(in: engram, token: token) == 2 * Self.seriesCount)
        try eventually(within: 60, "the state of the database in \(engram.log)", every: 0.05) {
            #expect(try rules(revoked).status == 401)
            return try !rules(token).text.contains("late")
                && !hasLimit()
        }
        try awaitLog("access token revoked again", in: engram)
        #expect(try !command(["tokens", "list"]).contains(id))
    }

    @Test func `a command that ends while it connects with a password does not crash`() throws {
        try primary.queryAsSuperuser("alter role engram password 'secret'")
        let rules = try primary.queryAsSuperuser("show hba_file")
        try "host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n"
            .write(toFile: rules, atomically: false, encoding: .utf8)
        try primary.set("default_transaction_read_only", to: "on")
        let url = database.replacing("engram@", with: "engram:secret@")
        for _ in 0..<40 {
            let run = try CommandRun.doctor(["--store-url", url])
            try #require(run.status == 1 && run.text.contains("The database refuses"), "\(run)")
        }
    }

    @Test(arguments: ["url", "password"])
    func `a new connection has the password that its file has now`(kind: String) throws {
        let rules = try primary.queryAsSuperuser("show hba_file")
        try "host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n"
            .write(toFile: rules, atomically: false, encoding: .utf8)
        try primary.queryAsSuperuser("select pg_reload_conf()")
        let file = rules + ".secret"
        func rotate(to password: String) throws {
            try primary.queryAsSuperuser("alter role engram password '\(password)'")
            let text =
                kind == "url"
                ? database.replacing("engram@", with: "engram:\(password)@") : password
            try "\(text)\r\n".write(toFile: file, atomically: true, encoding: .utf8)
        }
        try rotate(to: "first")
        let engram = try EngramProcess(
            .engram,
            ["--store-\(kind)-file", file] + (kind == "url" ? [] : ["--store-url", database])
        )
        try engram.start()
        try rotate(to: "second")
        try primary.queryAsSuperuser(
            "select pg_terminate_backend(pid, 5000) from pg_stat_activity where usename = 'engram'"
        )
        try eventually(within: 30, "a read of the catalog: \(engram.log)") {
            let answer = try engram.send(
                .get("/prometheus/api/v1/query", [("query", "m"), ("time", "1000")])
            )
            return answer.isSuccess && !answer.text.contains("warnings")
        }
        #expect(!engram.log.contains("authentication failed"))
    }
}
