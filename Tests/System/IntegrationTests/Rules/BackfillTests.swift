import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct BackfillTests {}
}

extension IntegrationTests.BackfillTests {
    /// The second rule comes before the one whose results it reads.
    private static let rules = """
        groups:
        - name: g
          interval: 1m
          labels: {tier: "1"}
          rules:
          - {record: "ratio", expr: "total / 2"}
          - {record: "total", expr: "sum by (job) (load)"}
          - {alert: Ignored, expr: total > 0}
        """
    private static let minute: Int64 = 60_000

    /// One series all the time, and one that is away for an hour.
    private static func load(from start: Int64, minutes: Int64) -> HTTPRequest {
        var request = WriteRequestEncoder()
        let times = (0..<minutes).map { ($0, start + $0 * minute) }
        request.add(
            ["__name__": "load", "job": "a"],
            times.map { Sample(timestamp: $1, value: Double($0)) }
        )
        request.add(
            ["__name__": "load", "job": "b"],
            times.filter { !(60..<120).contains($0.0) }.map { Sample(timestamp: $1, value: 2) }
        )
        return .push(request)
    }

    @Test func `the past of recordings is written in order, and can be written again`() throws {
        let engram = try SharedServers.engram()
        let folder = try ScratchFolder("backfill")
        try folder.write(Self.rules, to: "new.yml")
        let now = Moment.now / Self.minute * Self.minute
        let start = now - 300 * Self.minute
        #expect(try engram.send(Self.load(from: start, minutes: 300)).status == 204)
        let command =
            [
                "rules", "backfill", folder.file("new.yml"), "--start", "\(start / 1000)", "--end",
                "\((now - 1) / 1000)",
            ] + engram.flags
        let client = engram.queries()
        var before: [QueryAnswer.Series] = []
        for round in 1...2 {
            let run = try CommandRun(command)
            #expect(run.status == 0, "\(run.text)")
            // All times of the first series. The second one is away after the lookback of 5 minutes, which leaves a
            // staleness marker.
            #expect(run.text.contains("total: samples: 5"), "\(run.text)")
            let written = try client.samples("{__name__=~\"total|ratio\"}", start...now)
            #expect(written.count == 4)
            if round == 2 { #expect(written == before) }
            before = written
        }
        let total = try #require(before.first { $0.metric["__name__"] == "total" })
        #expect(total.metric == ["__name__": "total", "job": "a", "tier": "1"])
        let times = try #require(total.values).map(\.timestamp)
        #expect(times.count == 300 && times.last.map { $0 - times[0] } == 299 * Self.minute)
        // The results are those of the expressions at the same times.
        for (expression, name) in [
            ("sum by (job) (load)", "total"), ("sum by (job) (load) / 2", "ratio"),
        ] {
            let expected = try client.range(expression, times[0]...now, step: 60)
            let found = before.filter { $0.metric["__name__"] == name }
            #expect(found.map(\.values) == expected.map(\.values), "\(name)")
        }
        // In the middle of the hour there is nothing, not even from before.
        let middle = start + 68 * Self.minute
        #expect(try client.instant("total{job=\"b\"}", at: middle).isEmpty)
    }

    @Test func `too old samples and rules that read themselves are explained`() throws {
        let engram = try EngramProcess.single(["--limits-late-window", "10m"])
        let folder = try ScratchFolder("backfill")
        let now = Moment.now
        var request = WriteRequestEncoder()
        request.add(["__name__": "total", "job": "a", "tier": "1"], timestamp: now, value: 1)
        request.add(["__name__": "load", "job": "a"], timestamp: now - 100 * Self.minute, value: 1)
        #expect(try engram.send(.push(request)).status == 204)
        func backfill(_ rules: String) throws -> CommandRun {
            try folder.write(rules, to: "new.yml")
            return try CommandRun([
                "rules", "backfill", folder.file("new.yml"), "--url",
                "http://127.0.0.1:\(engram.port)", "--start",
                "\(now / 1000 - 7200)", "--end", "\(now / 1000)",
            ])
        }
        let old = try backfill(Self.rules)
        #expect(old.status == 1 && old.text.contains("Set limits.lateWindow"), "\(old.text)")
        let cycle = try backfill("groups: [{name: g, rules: [{record: a, expr: a + 1}]}]")
        #expect(cycle.status == 1 && cycle.text.contains("reads its own results"), "\(cycle.text)")
        let none = try backfill("groups: []")
        #expect(none.text.contains("new.yml has no recording rules"), "\(none.text)")
        #expect(try engram.stop() == 0)
    }

    @Test func `the password of an invalid write URL is masked`() throws {
        let engram = try EngramProcess.single([])
        let folder = try ScratchFolder("backfill")
        try folder.write(Self.rules, to: "new.yml")
        let address = "127.0.0.1:\(engram.port)"
        let run = try CommandRun([
            "rules", "backfill", folder.file("new.yml"), "--since", "1h", "--url",
            "http://\(address)", "--write-url", "ftp://user:secret@\(address)",
        ])
        #expect(run.text.contains("--write-url: \"***@\(address)\" is not a URL"), "\(run.text)")
        #expect(run.status == 64 && !run.text.contains("secret"), "\(run.text)")
        #expect(try engram.stop() == 0)
    }
}
