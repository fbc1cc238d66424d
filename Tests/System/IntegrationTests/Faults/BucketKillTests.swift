import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// Kills commands that move blocks or sweep the bucket, with PostgreSQL and real S3 servers.
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct BucketKillTests {}
}

extension IntegrationTests.BucketKillTests {
    @Test(arguments: ThrowawayS3.Product.allCases)
    func `kill -9 at any step and a restored database lose nothing and leave nothing`(
        product: ThrowawayS3.Product
    ) throws {
        if let reason = product.unavailableReason { try Test.cancel("\(reason)") }
        var scene = try Scene(product)
        try scene.run("blocks", "sweep")

        // A move makes requests for the owner mark, a probe object, the upload, the read that verifies the upload, and
        // the block's description.
        try scene.kill("move", atRequests: 1...9)
        try scene.kill("move", whileLocking: "block_pages")
        #expect(try scene.run("blocks", "move").hasPrefix("1 block ("))
        #expect(try scene.count("block_pages") == 0)
        try scene.run("compact")
        #expect(try scene.count("pg_tables where tablename ~ '^block_pages_2021'") == 0)
        try scene.verify()
        let backup = try scene.copyOfDatabase()

        // The first request checks that the bucket has the block's object, and the second reads the block.
        try scene.kill("move-back", atRequests: 1...2)
        try scene.kill("move-back", whileLocking: "block_pages")
        #expect(try scene.run("blocks", "move-back").hasPrefix("1 block ("))
        #expect(try scene.run("blocks", "move").contains("moved back; servers move them again"))
        let count = try scene.objectCount()
        #expect(count > 2)
        #expect(
            try scene.run("blocks", "sweep")
                == "\(count) objects, \(count - 1) unnamed, 0 removed, 0 missing\n"
        )

        // Switch to the backup. It refers to the block's first object, which the original database no longer uses, and
        // it does not know the newest object.
        scene.url = backup
        try scene.verify()
        // The restore releases the newest object, and the complete uploads of the killed moves.
        let uploads = "released_objects where state = 'uploading'"
        let unfinished = try #require(try scene.count(uploads))
        let report = try scene.run("restore")
        let complete = try unfinished - #require(try scene.count(uploads))
        #expect(complete > 0 && report.contains("\(1 + complete) objects released"), "\(report)")
        try scene.run("blocks", "take-over")
        #expect(try scene.run("blocks", "sweep").hasPrefix("the database was restored"))
        let aging = "update released_objects set released_at = released_at - interval '36 days'"
        try scene.sql(aging)
        // Kill the sweep at each of its six requests. The sweep checks the owner mark, reads the previous sweep's name,
        // writes its own name, lists the objects, checks the owner mark again, and deletes an object.
        try scene.kill("sweep", atRequests: 1...6)
        try scene.run("blocks", "sweep")
        // The incomplete uploads have only now been released, so they are too recent for the sweep to remove.
        #expect(try scene.objectCount() > 1)
        try scene.sql(aging)
        try scene.run("blocks", "sweep")
        #expect(try scene.objectCount() == 1)
        try scene.verify()
    }
}

/// A database with one merged block of an old day, and a bucket behind a proxy.
private struct Scene {
    var url: String
    private let postgres: ThrowawayPostgres
    private let server: ThrowawayS3
    private let bucket: String
    private let proxy: HoldingProxy
    private let folder: ScratchFolder
    /// The end of the output of `blocks dump`; `blocks verify` checks all the rest.
    private var samples = ""

    init(_ product: ThrowawayS3.Product) throws {
        postgres = try ThrowawayPostgres.shared.get()
        url = try postgres.freshDatabase()
        server = try ThrowawayS3.shared(product)
        bucket = try server.makeBucket()
        proxy = try HoldingProxy(of: server.port)
        folder = try ScratchFolder("bucket")
        let lines = (0..<100).map { number in
            #"{"metric":{"__name__":"old","n":"\#(number)"},"values":[1,\#(number)],"#
                + #""timestamps":[1620000000000,1620000060000]}"#
        }
        try folder.write(lines.joined(separator: "\n"), to: "old.json")
        try run("import", folder.file("old.json"), "--objects-move=false")
        samples = try run("blocks", "dump")
        try #require(samples.contains("old"))
    }

    private var flags: [String] {
        ["--store-url", url]
            + server.flags(bucket: bucket).map {
                $0.replacing(server.endpoint, with: proxy.endpoint)
            }
    }

    @discardableResult
    func run(_ words: String...) throws -> String {
        let run = try CommandRun(words + flags, environment: ["HOME": folder.path])
        try #require(run.status == 0, "\(words): \(run.text)")
        return run.text
    }

    func verify() throws {
        #expect(try run("blocks", "verify").hasSuffix("1 block verified, 0 damaged\n"))
        #expect(try run("blocks", "dump") == samples)
    }

    func kill(_ command: String, atRequests numbers: ClosedRange<Int>) throws {
        for number in numbers {
            for moment in HoldingProxy.Moment.allCases {
                try proxy.hold(request: number, moment)
                try kill(command) { proxy.isHolding }
                try recover()
            }
        }
    }

    /// Locks a table, runs a command that moves blocks, and kills it while its transaction waits for the lock.
    func kill(_ command: String, whileLocking table: String) throws {
        let statement = "begin; lock table \(table) in exclusive mode; select pg_sleep(120)"
        let locker = try RunningProgram(
            command: postgres.command(statement, url: url),
            log: folder.file("lock")
        )
        let sessions = "pg_stat_activity where datname = current_database() and wait_event"
        try eventually(within: 60, "lock") { try count("\(sessions) = 'PgSleep'") == 1 }
        try kill(command) { try count("\(sessions)_type = 'Lock'") == 1 }
        try sql("select pg_terminate_backend(pid) from \(sessions) = 'PgSleep'")
        locker.killNow()
        try recover()
    }

    private func kill(_ command: String, when isThere: () throws -> Bool) throws {
        let program = try RunningProgram(
            command: [try Executable.engram.path, "blocks", command] + flags,
            log: folder.file("log")
        )
        try eventually(within: 60, "step of \(command)") {
            try #require(program.isRunning, "\(folder.tail(of: "log"))")
            return try isThere()
        }
        program.killNow()
    }

    /// Deletes the leases of a killed process instead of waiting for them to expire, and checks the samples.
    private func recover() throws {
        try sql("delete from leases")
        #expect(try run("blocks", "dump") == samples)
    }

    func copyOfDatabase() throws -> String {
        let copy = try postgres.freshDatabase()
        try Command.run(["pg_dump", "-Fc", "-f", folder.file("dump"), Self.superuser(url)])
        try Command.run([
            "pg_restore", "--no-owner", "--role", ThrowawayPostgres.role, "--dbname",
            Self.superuser(copy), folder.file("dump"),
        ])
        return copy
    }

    func objectCount() throws -> Int {
        try server.keys(in: bucket).count { $0.contains(/-[0-9a-f]{16}$/) }
    }

    func count(_ rows: String) throws -> Int? {
        Int(try sql("select count(*) from \(rows)").filter(\.isNumber))
    }

    @discardableResult
    func sql(_ statement: String) throws -> String {
        try postgres.query(statement, url: Self.superuser(url))
    }

    private static func superuser(_ url: String) -> String {
        url.replacing("//\(ThrowawayPostgres.role)@", with: "//postgres@")
    }
}
