import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import Synchronization
import TestSupport
import Testing

extension IntegrationTests {
    /// The section "One process" of `docs/operation/backup.md`.
    @Suite struct SingleBackupTests {}
}

extension IntegrationTests.SingleBackupTests {
    /// Runs the command in `backup.md` that begins with `words`, with its paths replaced by `backup` and `data`.
    private func run(_ words: String, backup: String, data: String) throws -> CommandRun {
        let line = try #require(
            try BackupScene.lines(of: "backup.md", beginning: words + " /backups").first
        )
        let paths = ["/backups/monday": backup, "data": data]
        return try CommandRun(
            line.split(separator: " ").dropFirst().map { paths[String($0)] ?? String($0) }
        )
    }

    @Test
    func
        `a backup beside writes and flushes has all that was acknowledged, and rules, limits and tokens`()
        throws
    {
        let folder = try ScratchFolder("backup")
        let (data, backup) = (folder.file("data"), folder.file("copy"))
        let engram = try EngramProcess.single(dataDirectory: data)
        let (port, start) = (engram.port, Moment.now - 3_000_000)
        let group = "{name: kept, rules: [{record: r, expr: up}]}"
        #expect(
            try engram.send(.post("/prometheus/config/v1/rules/n", Array(group.utf8))).status == 202
        )
        let store = ["--data-directory", data]
        #expect(
            try CommandRun(["tenants", "overrides", "set", "a", #"{"ingestion_rate":77}"#] + store)
                .status == 0
        )
        #expect(
            try CommandRun(
                ["tokens", "create", "--tenant", "a", "--scope", "read", "--comment", "kept"]
                    + store
            ).status == 0
        )

        let acknowledged = Atomic(0)
        let isOver = Atomic(false)
        let hasEnded = Atomic(false)
        Thread.detachNewThread {
            defer { hasEnded.store(true, ordering: .relaxed) }
            for number in 1...Int.max {
                var body = WriteRequestEncoder()
                body.add(["__name__": "m"], timestamp: start + Int64(number), value: Double(number))
                guard !isOver.load(ordering: .relaxed),
                    (try? HTTPConnection.send(.push(body), port: port))?.status == 204
                else { return }
                acknowledged.store(number, ordering: .relaxed)
                if number.isMultiple(of: 40) {
                    _ = try? HTTPConnection.send(.post("/ingester/flush"), port: port)
                }
            }
        }
        try eventually(within: 60, "writes") { acknowledged.load(ordering: .relaxed) > 100 }
        let count = acknowledged.load(ordering: .relaxed)
        let made = try run("engram backup", backup: backup, data: data)
        isOver.store(true, ordering: .relaxed)
        try eventually(within: 60, "the last write") { hasEnded.load(ordering: .relaxed) }
        #expect(made.status == 0 && made.text.hasSuffix(", verified\n"), "\(made.text)")
        // The log must be copied before the database. A newer copy of the log could say that samples were flushed to a
        // block that the copy of the database lacks.
        let newer = try Command.run([
            "find", backup + "/wal", "-type", "f", "-newer", backup + "/engram.db",
        ])
        #expect(newer.isEmpty)
        #expect(try run("engram backup", backup: backup, data: data).text.contains("is not empty"))
        #expect(
            try run("engram restore", backup: backup, data: data).text.contains("stop it first")
        )

        engram.killNow()
        #expect(
            try run("engram restore", backup: backup, data: backup).text.contains(
                "the backup itself"
            )
        )
        try folder.write("", to: "data/engram.db.restoring")
        #expect(try CommandRun(["migrate"] + store).text.contains("a restore has not finished"))
        #expect(try CommandRun(["restore", backup] + store).text.contains("with --force"))
        let restored = try run("engram restore", backup: backup, data: data)
        #expect(restored.status == 0, "\(restored.text)")
        try engram.start()
        let time = "\(Double(start + Int64(count)) / 1000)"
        let answer = try engram.queries().get(
            "/api/v1/query",
            [("query", "count_over_time(m[1h])"), ("time", time)]
        ).text
        #expect(answer.contains(#","\#(count)"]"#), "\(answer)")
        // The restore loses the samples that were written after the backup. The test gives all samples timestamps from
        // before the backup, so the warning about the loss has to cover this earlier time too.
        #expect(answer.contains("data loss 1") && !answer.contains("data loss 2"), "\(answer)")
        #expect(try engram.send(.get("/prometheus/config/v1/rules/n")).text.contains("kept"))
        #expect(try CommandRun(["tenants", "overrides", "show", "a"] + store).text.contains("77"))
        #expect(try CommandRun(["tokens", "list"] + store).text.contains("kept"))
        #expect(try engram.stop() == 0)

        let file = try FileHandle(forUpdating: URL(fileURLWithPath: backup + "/engram.db"))
        try file.seek(toOffset: 20_000)
        try file.write(contentsOf: Array("damage".utf8))
        let refused = try run("engram restore", backup: backup, data: folder.file("other"))
        #expect(refused.status == 1 && refused.text.contains("has changed since the backup"))
        #expect(!FileManager.default.fileExists(atPath: folder.file("other/engram.db")))
    }

    @Test func `a restore repeats the revocations of the database that it replaces`() throws {
        let folder = try ScratchFolder("backup")
        let (data, other) = (folder.file("data"), folder.file("other"))
        func tokens(_ words: [String], in directory: String) throws -> String {
            try Command.run(
                [try Executable.engram.path, "tokens"] + words + ["--data-directory", directory]
            )
        }
        func create(in directory: String) throws -> String {
            let token = try tokens(["create", "--tenant", "a", "--scope", "read"], in: directory)
            return String(token.split(separator: "_")[1])
        }
        func restore(_ name: String, into directory: String) throws -> String {
            let restored = try run("engram restore", backup: folder.file(name), data: directory)
            #expect(restored.status == 0, "\(restored.text)")
            return try tokens(["list"], in: directory)
        }
        #expect(try EngramProcess.single(dataDirectory: data).stop() == 0)
        let kept = try create(in: data)
        #expect(try run("engram backup", backup: folder.file("old"), data: data).status == 0)
        let revoked = try create(in: data)
        #expect(try run("engram backup", backup: folder.file("new"), data: data).status == 0)
        _ = try tokens(["revoke", revoked], in: data)
        let list = try restore("new", into: data)
        #expect(list.contains(kept) && !list.contains(revoked), "\(list)")

        // A token that the replaced database lacks was not necessarily revoked: that database may be a different one,
        // or an earlier state of the same one. The restore must keep such tokens.
        for _ in 0..<2 { _ = try create(in: other) }
        #expect(try restore("old", into: other).contains(kept))
        #expect(try restore("new", into: other).contains(revoked))
    }

    @Test func `the first answer after the loss of the file has a warning`() throws {
        let scene = try BackupScene()
        try scene.importDays(0..<2, into: "sqlite:" + scene.folder.file("lost.db"))
        let engram = try EngramProcess.single(scene.flags("sqlite:" + scene.folder.file("new.db")))
        #expect(try BackupScene.answer(of: engram).contains(#""warnings":["data loss"#))
    }

    @Test func `a restore does not take the log for a database that was deleted`() throws {
        let folder = try ScratchFolder("backup")
        let (data, backup) = (folder.file("data"), folder.file("copy"))
        #expect(try EngramProcess.single(dataDirectory: data).stop() == 0)
        let create = ["tokens", "create", "--tenant", "a", "--scope", "read"]
        #expect(try CommandRun(create + ["--data-directory", data]).status == 0)
        #expect(try run("engram backup", backup: backup, data: data).status == 0)
        try FileManager.default.removeItem(atPath: data + "/engram.db")
        let restored = try run("engram restore", backup: backup, data: data)
        #expect(restored.status == 0, "\(restored.text)")
        #expect(restored.text.contains("there is no former database; revoke"), "\(restored.text)")
    }
}
