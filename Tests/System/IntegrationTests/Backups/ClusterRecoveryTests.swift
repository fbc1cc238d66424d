import ClusterInterface
import Foundation
import MetricsModel
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// The manual's procedures for a PostgreSQL database that is lost, restored to a point in time, or moved.
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct ClusterRecoveryTests {}
}

extension IntegrationTests.ClusterRecoveryTests {
    private func single(
        _ scene: BackupScene,
        _ url: String,
        _ more: [String] = []
    ) throws -> EngramProcess {
        try EngramProcess.single(scene.flags(url) + more)
    }

    /// An ingester and a querier, which also compacts.
    private func cluster(
        _ scene: BackupScene,
        _ url: String
    ) throws -> (ingester: EngramProcess, querier: EngramProcess) {
        let ring = ["--ring-replication-factor", "1", "--ring-poll-interval", "300ms"]
        let rpc = "127.0.0.1:\(try LoopbackPort.free())"
        let ingester = try EngramProcess(
            .ingester,
            ring + ["--store-url", url, "--rpc-listen", rpc, "--ring-advertise", rpc]
        )
        let querier = try EngramProcess(.querier, ring + scene.flags(url))
        for process in [ingester, querier] { try process.start() }
        return (ingester, querier)
    }

    @Test func `a cluster whose database is dropped gives the same answers after a recovery`()
        throws
    {
        let (scene, postgres) = (
            try BackupScene(), try ThrowawayPostgres.start(settings: ["fsync=off"])
        )
        let url = try postgres.freshDatabase()
        try scene.importDays(0..<4, into: url)
        #expect(
            try postgres.query("select count(*) from block_pages", url: BackupScene.superuser(url))
                == "0"
        )
        let (ingester, querier) = try cluster(scene, url)
        try BackupScene.delete(series: 1, through: querier, of: url, on: postgres)
        let before = try BackupScene.answer(of: querier)
        try #require(before.contains(#""n":"2""#) && !before.contains(#""n":"1""#))

        let name = url.split(separator: "/").last ?? ""
        try postgres.queryAsSuperuser("drop database \(name) with (force)")
        try postgres.queryAsSuperuser("create database \(name) owner \(ThrowawayPostgres.role)")
        #expect(
            try scene.run(["blocks", "recover", "--dry-run"], on: url).contains("would be entered")
        )
        try scene.run(["migrate"], on: url)
        try eventually(within: 90, "a warning: \(querier.log)", every: 0.3) {
            try BackupScene.answer(of: querier).contains("run engram blocks recover")
        }
        #expect(try CommandRun.doctor(scene.flags(url)).text.contains("Run engram blocks recover"))
        #expect(try scene.run(["blocks", "recover"], on: url).contains("each tenant's retention"))
        // The recorded data losses must be acknowledged by hand, because neither the ingester nor `blocks recover` can
        // know that all blocks are back.
        for number in try postgres.query(
            "select number from data_losses where cause <> '\(DataLoss.Cause.objectsUnknown.rawValue)'",
            url: url
        ).split(
            separator: "\n"
        ) {
            try scene.run(["losses", "acknowledge", String(number)], on: url)
        }
        try eventually(within: 60, "the same answer", every: 0.3) {
            try BackupScene.answer(of: querier) == before
        }
        #expect(try ingester.stop() == 0)
    }

    @Test(arguments: [false, true])
    func `a database goes back to a time, and one command brings the later days back`(
        undoes: Bool
    ) throws {
        let scene = try BackupScene()
        let archive = scene.folder.file("archive")
        try Command.run(["install", "-d", "-m", "777", archive])
        try Command.run(["chmod", "a+x", scene.folder.path])
        let postgres = try ThrowawayPostgres.start(settings: [
            "fsync=off", "archive_mode=on", "archive_command=cp %p \(archive)/%f",
        ])
        let url = try postgres.freshDatabase()
        try scene.importDays(0..<2, into: url)
        let recover = try postgres.backUp()
        try scene.importDays(2..<3, into: url)
        let time = try postgres.queryAsSuperuser("select clock_timestamp()")
        try scene.importDays(3..<5, into: url)
        let engram = try single(scene, url)
        let whole = try BackupScene.answer(of: engram)
        try BackupScene.delete(series: 0, through: engram, of: url, on: postgres)
        let expected = undoes ? whole : try BackupScene.answer(of: engram)
        #expect(try engram.stop() == 0)
        let last = try postgres.queryAsSuperuser("select pg_walfile_name(pg_switch_wal())")
        try eventually(within: 60, "the archive") {
            try postgres.queryAsSuperuser(
                "select last_archived_wal >= '\(last)' from pg_stat_archiver"
            ) == "t"
        }
        postgres.stopImmediately()

        let settings = try BackupScene.lines(
            of: "backup.md",
            beginning: "restore_command",
            "recovery_target"
        )
        .map { $0.replacing("/archive", with: archive).replacing(/2026-[^']*/, with: time) }
        let server = try recover(settings.joined(separator: "\n"))
        let restored = ThrowawayPostgres.url(url, on: [server])
        let text = try scene.run(["restore"] + (undoes ? ["--undo-deletions"] : []), on: restored)
        #expect(text.contains("1 deletion request"), "\(text)")
        #expect(text.contains("may be missing"), "\(text)")
        let loss = try server.query("select number from data_losses", url: restored)
        try scene.run(["losses", "acknowledge", loss], on: restored)
        let again = try single(scene, restored)
        #expect(try BackupScene.answer(of: again) == expected)
        #expect(try again.stop() == 0)
    }

    /// - Parameter isWhole: Whether the role of the subscription sees the rows of tenants, as the manual demands.
    @Test(arguments: [true, false])
    func `a database moves by logical replication, and a copy without the catalog deletes nothing`(
        isWhole: Bool
    ) throws {
        let scene = try BackupScene()
        let old = try ThrowawayPostgres.start(settings: ["fsync=off", "wal_level=logical"])
        let new = try ThrowawayPostgres.start(settings: ["fsync=off"])
        let (from, to) = (try old.freshDatabase(), try new.freshDatabase())
        let (source, target) = (BackupScene.superuser(from), BackupScene.superuser(to))
        try scene.importDays(0..<3, into: from)
        func put(_ expression: String, into engram: EngramProcess) throws {
            let group = "{name: g, rules: [{record: r, expr: \(expression)}]}"
            let request = HTTPRequest.post("/prometheus/config/v1/rules/n", Array(group.utf8))
                .tenant(BackupScene.tenant)
            #expect(try engram.send(request).status == 202)
        }
        let engram = try single(scene, from)
        for expression in ["first", "second", "third"] { try put(expression, into: engram) }
        let before = try BackupScene.answer(of: engram)

        let steps = try BackupScene.lines(
            of: "postgresql.md",
            beginning: "create publication",
            "create subscription",
            "drop subscription"
        )
        try Command.run(["pg_dump", "--schema-only", "-f", scene.folder.file("schema"), source])
        try Command.run([
            "psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", "-f", scene.folder.file("schema"), target,
        ])
        try old.query(steps[0], url: source)
        try old.queryAsSuperuser("alter role \(ThrowawayPostgres.role) replication")
        try new.query(
            steps[1].replacing(/'[^']*'/, with: "'\(isWhole ? source : from)'"),
            url: target
        )
        try scene.run(["tokens", "create", "--tenant", "a", "--scope", "read"], on: from)
        #expect(try engram.stop() == 0)
        let position = try old.queryAsSuperuser("select pg_current_wal_lsn()")
        try eventually(within: 120, "the copy", every: 0.2) {
            try new.query("select bool_and(srsubstate = 'r') from pg_subscription_rel", url: target)
                == "t"
                && old.queryAsSuperuser(
                    "select bool_and(replay_lsn >= '\(position)') from pg_stat_replication"
                ) == "t"
        }
        try new.query(steps[2], url: target)

        let moved = try EngramProcess.single(
            scene.flags(to) + ["--objects-remove-after", "1s"],
            dataDirectory: engram.folder.file("data")
        )
        #expect(try CommandRun.doctor(scene.flags(to)).text.contains("belongs to another database"))
        try scene.run(["blocks", "take-over"], on: to)
        if isWhole {
            #expect(try BackupScene.answer(of: moved) == before)
            try put("fourth", into: moved)
            #expect(
                try moved.send(
                    HTTPRequest.get("/prometheus/config/v1/rules/n").tenant(BackupScene.tenant)
                ).text.contains("fourth")
            )
        } else {
            #expect(try BackupScene.answer(of: moved).contains("the catalog has lost rows"))
            try eventually(within: 60, "sweeps", every: 0.3) {
                moved.wholeLog.ranges(of: "swept the bucket").count > 3
            }
            #expect(try scene.objectCount == 3)
            #expect(try scene.run(["blocks", "recover"], on: to).contains("3 blocks"))
        }
        #expect(try moved.stop() == 0)
    }
}
