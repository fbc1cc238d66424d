import Foundation
import Glibc
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ImportTests {}
}

extension IntegrationTests.ImportTests {
    private static let hour: Int64 = 3_600_000
    private static let hasBlocks: ConditionTrait = .enabled(
        if: ReferenceBlocks.areThere,
        "../shared/tsdb is not there"
    )
    private static let hasPostgres: ConditionTrait = .enabled(
        if: ThrowawayPostgres.unavailableReason == nil,
        "PostgreSQL is not installed"
    )

    @Test(Self.hasBlocks)
    func `blocks of Prometheus give its samples, beside a running server and repeated`() throws {
        let engram = try EngramProcess.single(["--auth-mode", "header"])
        let names = [
            "openmetrics", "scraped", "native-histograms", "start-timestamps", "tombstones",
            "compacted",
            "overlapping", "out-of-order", "stopped-server",
        ]
        for name in names {
            let blocks = try ReferenceBlocks(name)
            let first = try run([blocks.path, "--tenant", name], into: engram)
            #expect(first.status == 0 && first.text.contains("\(name) is "), "\(first.text)")
            try expect(blocks, in: engram.queries(tenant: name))
            let again = try run([blocks.path, "--tenant", name], into: engram)
            #expect(again.text.contains("stored 0 samples"), "\(again.text)")
            #expect(again.text.contains("not read: imported before"), "\(again.text)")
        }
        let verified = try CommandRun([
            "blocks", "verify", "--data-directory", engram.folder.file("data"),
        ])
        #expect(verified.status == 0, "\(verified.text)")
    }

    @Test(Self.hasBlocks, Self.hasPostgres)
    func `an empty PostgreSQL gets each tenant of a folder, with external labels`() throws {
        let store = [
            "--store-url", try ThrowawayPostgres.shared.get().freshDatabase(), "--auth-mode",
            "header",
        ]
        let folder = try ScratchFolder("import")
        let tenants = [
            "one": try ReferenceBlocks("thanos", externalLabels: ["cluster": "eu-1"]),
            "two": try ReferenceBlocks("tombstones"),
        ]
        try FileManager.default.createDirectory(
            atPath: folder.file("bucket"),
            withIntermediateDirectories: true
        )
        for (name, blocks) in tenants {
            try FileManager.default.copyItem(
                atPath: blocks.path,
                toPath: folder.file("bucket/\(name)")
            )
        }
        let command =
            ["import", folder.file("bucket"), "--drop-label", "prometheus_replica"] + store
        let first = try CommandRun(command)
        #expect(first.status == 0, "\(first.text)")
        let engram = try EngramProcess.single(store)
        for (name, blocks) in tenants { try expect(blocks, in: engram.queries(tenant: name)) }
        #expect(try CommandRun(command).text.contains("stored 0 samples"))

        try folder.write("old 1 -1000000\nold 2 1\n# EOF\n", to: "old.txt")
        let old = try CommandRun(["import", folder.file("old.txt"), "--tenant", "one"] + store)
        #expect(old.status == 0, "\(old.text)")
        let found = try engram.queries(tenant: "one").samples("old", -2_000_000_000...1000)
        #expect(found.first?.values?.map(\.text) == ["1", "2"])
    }

    @Test(Self.hasBlocks)
    func `a damaged block is named, and nothing wrong is stored`() throws {
        let engram = try EngramProcess.single()
        let blocks = try ReferenceBlocks("compacted")
        let copy = engram.folder.file("copy")
        try FileManager.default.copyItem(atPath: blocks.path, toPath: copy)
        try Command.run(["/bin/chmod", "-R", "u+w", copy])
        let name = try #require(try FileManager.default.contentsOfDirectory(atPath: copy).min())
        let file = URL(filePath: "\(copy)/\(name)/chunks/000001")
        let whole = try Data(contentsOf: file)
        var damaged = whole
        damaged[whole.count / 2] ^= 0x10
        try damaged.write(to: file)
        let failed = try run([copy], into: engram)
        let naming = try Regex("Error: .*\(name)")
        #expect(
            failed.status == 1 && failed.text.contains(naming),
            "\(failed.text)"
        )
        for (labels, samples) in try ReferenceBlocks.samples(of: engram.queries()) {
            #expect(Set(samples).isSubset(of: blocks.samples[labels] ?? []))
        }
        try whole.write(to: file)
        #expect(try run([copy], into: engram).status == 0)
        try expect(blocks, in: engram.queries())
    }

    @Test func `cached results and samples in memory are joined by imported ones`() throws {
        let engram = try EngramProcess.single()
        let end = Moment.now / 60_000 * 60_000
        let times = Array(stride(from: end - 72 * Self.hour, through: end, by: 3_600_000))
        var request = WriteRequestEncoder()
        request.add(["__name__": "moved"], timestamp: end, value: 1)
        try #require(try engram.send(.push(request)).status == 204)
        func steps() throws -> Int {
            try engram.queries().range("sum(moved)", times[0]...end, step: 3600).first?.values?
                .count ?? 0
        }
        for (count, every) in [(37, 2), (73, 1)] {
            for _ in 0..<2 { _ = try steps() }
            let lines = stride(from: 0, to: times.count, by: every).map {
                "moved 1 \(times[$0] / 1000)\n"
            }
            try engram.folder.write(lines.joined() + "# EOF\n", to: "moved.txt")
            let result = try run([engram.folder.file("moved.txt")], into: engram)
            #expect(result.status == 0, "\(result.text)")
            try eventually(within: 60, "\(count) steps") { try steps() == count }
        }
        #expect(try engram.queries().samples("moved", times[0]...end).first?.values?.count == 73)
    }

    @Test(arguments: [false, true])
    func `another source is not mixed with samples that only an ingester has`(
        isStopped: Bool
    ) throws {
        let engram = try EngramProcess.single()
        let times = (0..<Int64(40)).map { [now = Moment.now] in now - 700_000 + $0 * 15_000 }
        var request = WriteRequestEncoder()
        for time in times { request.add(["__name__": "c_total"], timestamp: time, value: 1e6) }
        try #require(try engram.send(.push(request)).status == 204)
        try engram.folder.write(times.map { "c_total 1 \($0 + 7000)\n" }.joined(), to: "other.txt")
        if isStopped { #expect(try engram.stop() == 0) }
        #expect(
            try run([engram.folder.file("other.txt"), "--add-label", "a=b"], into: engram).status
                == 0
        )
        for flags in [["--dry-run"], []] {
            let result = try run([engram.folder.file("other.txt")] + flags, into: engram)
            #expect(result.status == 1 && result.text.contains("another source"), "\(result.text)")
        }
    }

    @Test(arguments: [SIGINT, SIGKILL])
    func `an import that is stopped goes on, and stores nothing twice`(signal: Int32) throws {
        let folder = try ScratchFolder("import")
        let (days, seriesCount) = (40, 200)
        let lines = (0..<seriesCount).flatMap { series in
            (0..<days).map { "moved{series=\"\(series)\"} \($0) \(1_700_000_000 + $0 * 86_400)\n" }
        }
        try folder.write(lines.joined() + "# EOF\n", to: "moved.txt")
        let store = ["--data-directory", folder.file("data")]
        let command = ["import", folder.file("moved.txt")] + store
        let environment = ["HOME": folder.path]
        let first = try RunningProgram(
            command: [try Executable.engram.path] + command,
            environment: environment,
            log: folder.file("log")
        )
        try eventually(within: 60, "first day", every: 0.002) {
            folder.tail(of: "log").contains(", day ")
        }
        first.send(signal)
        #expect(try first.exitStatus() == (signal == SIGINT ? 1 : 137))
        #expect(folder.tail(of: "log").contains("Error: stopped") == (signal == SIGINT))

        let second = try CommandRun(command, environment: environment)
        #expect(second.status == 0, "\(second.text)")
        let blocks = try Command.run(
            [try Executable.engram.path, "blocks", "list", "--json"] + store
        )
        .split(separator: "\n")
        #expect(blocks.count == days)
        #expect(blocks.allSatisfy { $0.contains("\"samples\":\(seriesCount),") }, "\(blocks[0])")
    }

    @Test func `a dry run and a wrong source make no store`() throws {
        let folder = try ScratchFolder("import")
        let store = ["--data-directory", folder.file("data")]
        let now = Moment.now / 1000
        try folder.write("a 1 \(now - 864_000)\na 2 \(now - 60)\n# EOF\n", to: "two.txt")
        let counted = try CommandRun(
            ["import", folder.file("two.txt"), "--dry-run", "--limits-retention", "2d"] + store
        )
        #expect(
            counted.status == 0 && counted.text.contains("would store 1 sample "),
            "\(counted.text)"
        )
        #expect(counted.text.contains("1 day of tenant anonymous left out"), "\(counted.text)")

        let dry = ["import", folder.file("two.txt"), "--dry-run"] + store
        let none = try CommandRun(dry + ["--match", "b"])
        #expect(none.status == 1 && none.text.contains("no samples to import"), "\(none.text)")
        let old = try CommandRun(dry + ["--fill-gaps"])
        #expect(
            old.text.contains("would store 1 sample ") && old.text.contains("give --end"),
            "\(old.text)"
        )
        let all = try CommandRun(dry + ["--fill-gaps", "--end", "now"])
        #expect(
            all.text.contains("store 2 samples") && !all.text.contains("Warning"),
            "\(all.text)"
        )
        let typo = try CommandRun(dry + ["--drop-label", "replika"])
        #expect(typo.text.contains("no series has the label replika"), "\(typo.text)")

        let unknown = try CommandRun(["import", folder.path] + store)
        #expect(unknown.status == 1 && unknown.text.contains("A source is"), "\(unknown.text)")
        let missing = try CommandRun(["import", folder.file("missing")] + store)
        #expect(
            missing.status == 1 && missing.text.hasPrefix("Error: cannot read"),
            "\(missing.text)"
        )
        #expect(!FileManager.default.fileExists(atPath: folder.file("data")))
    }

    private func run(_ arguments: [String], into engram: EngramProcess) throws -> CommandRun {
        try CommandRun(
            ["import"] + arguments + ["--data-directory", engram.folder.file("data")],
            environment: ["HOME": engram.folder.path]
        )
    }

    /// Waits until the server returns exactly the samples of the blocks.
    ///
    /// A server on SQLite needs a moment to notice blocks that other processes have written.
    private func expect(_ blocks: ReferenceBlocks, in client: QueryClient) throws {
        var differences: [[String: String]] = []
        try eventually(within: 60, "equal samples of \(blocks.path) in \(differences)") {
            differences = blocks.differences(to: try ReferenceBlocks.samples(of: client))
            return differences.isEmpty
        }
    }
}
