import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// The restore of a dump, as in `docs/operation/backup.md`.
    @Suite(
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"),
        .enabled(if: Command.find("pg_dump") != nil, "pg_dump is not installed")
    )
    struct RestoredDumpTests {}
}

extension IntegrationTests.RestoredDumpTests {
    private static let tenant = "moved"

    @Test func `a dump is restored into a new database and queried`() throws {
        let postgres = try ThrowawayPostgres.shared.get()
        let (old, new) = (try postgres.freshDatabase(), try postgres.freshDatabase())
        let time = Moment.now / 1000 * 1000 - 60_000
        let folder = try ScratchFolder("dump")
        try fill(old, at: time)
        func superuser(_ url: String) -> String {
            url.replacing("//\(ThrowawayPostgres.role)@", with: "//postgres@")
        }
        try Command.run(["pg_dump", "-Fc", "-f", folder.file("dump"), superuser(old)])
        try Command.run([
            "pg_restore", "--no-owner", "--role", ThrowawayPostgres.role, "--dbname",
            superuser(new), folder.file("dump"),
        ])

        let ingester = try Self.process(.ingester, new, ["--ring-instance-id", "new"])
        let querier = try Self.process(.querier, new, ["--auth-mode", "header"])
        func answer() throws -> HTTPAnswer {
            try querier.queries(tenant: Self.tenant).get(
                "/api/v1/query",
                [("query", "moved_total"), ("time", "\(time / 1000)")]
            )
        }
        // The ring of the dump has an ingester that is not here.
        #expect(try answer().status == 503)
        let clear = ["ring", "clear", "--store-url", new, "--dead-after", "10"]
        let refused = try CommandRun(clear)
        #expect(refused.status == 1)
        #expect(refused.text.contains("the last heartbeat of new is "), "\(refused.text)")
        let restored = try CommandRun(["restore", "--store-url", new, "--dead-after", "10"])
        #expect(
            restored.status == 0 && restored.text.contains("removed from the ring: 1"),
            "\(restored.text)"
        )
        try eventually(within: 60, "an answer: \(querier.log)", every: 0.2) {
            try answer().status == 200
        }
        #expect(try answer().text.contains("\"42\""))
        #expect(try ingester.stop() == 0)
    }

    @Test func `an import that the dump lacks is reported as lost`() throws {
        let postgres = try ThrowawayPostgres.shared.get()
        let (old, new) = (try postgres.freshDatabase(), try postgres.freshDatabase())
        let folder = try ScratchFolder("dump")
        func server(on url: String) throws -> EngramProcess {
            try EngramProcess.single(["--store-url", url], dataDirectory: folder.file("data"))
        }
        let before = try server(on: old)
        try Command.run(["pg_dump", "-Fc", "-f", folder.file("dump"), BackupScene.superuser(old)])
        try folder.write(
            #"{"metric":{"__name__":"old"},"values":[1],"timestamps":[1620000000000]}"#,
            to: "day.json"
        )
        let imported = try CommandRun(["import", folder.file("day.json"), "--store-url", old])
        try #require(imported.status == 0, "\(imported.text)")
        try eventually(within: 60, "the saved import: \(before.log)", every: 0.2) {
            (try? String(contentsOfFile: folder.file("data/losses"), encoding: .utf8))?
                .contains(/import [1-9]/) == true
        }
        #expect(try before.stop() == 0)

        try Command.run([
            "pg_restore", "--no-owner", "--role", ThrowawayPostgres.role, "--dbname",
            BackupScene.superuser(new), folder.file("dump"),
        ])
        let after = try server(on: new)
        try eventually(within: 60, "a warning: \(after.log)", every: 0.2) {
            try after.queries().get("/api/v1/query", [("query", "old"), ("time", "1620000000")])
                .text.contains("before an import or backfill")
        }
        #expect(try after.stop() == 0)
    }

    /// Stores a sample in a block, and leaves an ingester on the ring.
    private func fill(_ database: String, at time: Int64) throws {
        let ingester = try Self.process(.ingester, database, ["--ring-instance-id", "old"])
        let distributor = try Self.process(.distributor, database, ["--auth-mode", "header"])
        var body = WriteRequestEncoder()
        body.add(["__name__": "moved_total"], timestamp: time, value: 42)
        try eventually(within: 60, "a stored sample: \(distributor.log)") {
            try distributor.send(HTTPRequest.push(body).tenant(Self.tenant)).status == 204
        }
        try ingester.flush()
        ingester.killNow()
        distributor.killNow()
    }

    private static func process(
        _ executable: Executable,
        _ database: String,
        _ arguments: [String]
    ) throws -> EngramProcess {
        var common = [
            "--store-url", database, "--ring-replication-factor", "1", "--ring-poll-interval",
            "300ms", "--ring-heartbeat-timeout", "5s",
        ]
        if executable == .ingester {
            let rpc = "127.0.0.1:\(try LoopbackPort.free())"
            common += [
                "--rpc-listen", rpc, "--ring-advertise", rpc, "--ring-heartbeat-interval", "500ms",
            ]
        }
        let process = try EngramProcess(executable, common + arguments)
        try process.start()
        return process
    }
}
