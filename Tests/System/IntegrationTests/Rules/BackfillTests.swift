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
    /// A rule file in which `ratio` comes before `total`, although it reads the results of `total`.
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

    /// Returns a write request with two series: job `a` has a sample every minute, and job `b` has a gap of an hour.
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
            // Job `a` has a result at every step. The results of job `b` stop with a staleness marker 5 minutes (the
            // lookback) into its gap, and resume after the gap.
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
        // In the gap of job `b`, the staleness marker keeps the query from looking back to an earlier result.
        let middle = start + 68 * Self.minute
        #expect(try client.instant("total{job=\"b\"}", at: middle).isEmpty)
    }

    @Test func `each result is that of an instant query, and warnings are shown once`() throws {
        let expressions = [
            "load", "load @ end()", "load @ start()", "scalar(sum(load @ end()))",
            "max_over_time(load[10m:] @ start())", "load + step()", "load + range()",
            "sum_over_time(load[step() + 1m])", "load offset (range() + 1m)",
            "quantile by (job) (2, load)",
        ]
        let engram = try EngramProcess.single([
            "--limits-promql-features", "promql-experimental-functions",
        ])
        let folder = try ScratchFolder("backfill")
        let rules = expressions.enumerated().map { "{record: r\($0), expr: '\($1)'}" }
        try folder.write(
            "groups: [{name: g, interval: 20m, rules: [\(rules.joined(separator: ", "))]}]",
            to: "new.yml"
        )
        let now = Moment.now / Self.minute * Self.minute
        let start = now - 180 * Self.minute
        #expect(try engram.send(Self.load(from: start, minutes: 180)).status == 204)
        let run = try CommandRun([
            "rules", "backfill", folder.file("new.yml"), "--url", "http://127.0.0.1:\(engram.port)",
            "--start", "\((start + Self.minute) / 1000)", "--end", "\(now / 1000)",
        ])
        #expect(run.status == 0, "\(run.text)")
        let warnings = run.text.split(separator: "\n").filter { $0.hasPrefix("Warning:") }
        #expect(warnings.count == 1 && warnings[0].contains("r9: "), "\(run.text)")
        let client = engram.queries()
        let times = try #require(client.samples("r0", start...now).first?.values).map(\.timestamp)
        #expect(times.count >= 8)
        // The last rule is there only for its warning.
        for (index, expression) in expressions.dropLast().enumerated() {
            // Compare sums, because they have no labels that could differ between the rule and its expression. A scalar
            // cannot be summed, so it is wrapped in `vector` instead.
            let total = expression.hasPrefix("scalar") ? "vector" : "sum"
            for time in times {
                let stored = try client.instant("sum(r\(index))", at: time)
                #expect(
                    try stored == client.instant("\(total)(\(expression))", at: time),
                    "\(expression)"
                )
            }
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `an interval has one result, whatever the name of the file`() throws {
        let engram = try EngramProcess.single(["--limits-late-window", "1d"])
        let folder = try ScratchFolder("backfill")
        let start = Moment.now / Self.minute * Self.minute - 300 * Self.minute
        let rule = #"{record: r, expr: vector(1), labels: {a: 'x"y', b: ""}}"#
        func backfill(_ file: String, from first: Int64, to last: Int64) throws -> String {
            try folder.write("groups: [{name: g, interval: 1m, rules: [\(rule)]}]", to: file)
            let run = try CommandRun([
                "rules", "backfill", folder.file(file), "--url", "http://127.0.0.1:\(engram.port)",
                "--start", "\((start + first * Self.minute) / 1000)",
                "--end", "\((start + last * Self.minute) / 1000)",
            ])
            #expect(run.status == 0, "\(run.text)")
            return run.text
        }
        // A backfill works in windows of two hours. Store results around minute 120, where the first window of the
        // backfills below ends.
        _ = try backfill("live.yml", from: 100, to: 140)
        for _ in 1...2 {
            let text = try backfill("copy.yml", from: 0, to: 280)
            #expect(text.contains("there before with another timestamp: 40"), "\(text)")
            let stored = try engram.queries().samples("r", start...start + 280 * Self.minute)
            #expect(stored.map { $0.values?.count } == [280])
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `nothing is written into the future or under a pending deletion`() throws {
        let engram = try EngramProcess.single(["--compactor-interval", "1h"])
        let folder = try ScratchFolder("backfill")
        func backfill(_ name: String, until end: Int64) throws -> CommandRun {
            try folder.write(
                "groups: [{name: g, rules: [{record: \(name), expr: vector(1)}]}]",
                to: "new.yml"
            )
            return try CommandRun([
                "rules", "backfill", folder.file("new.yml"), "--url",
                "http://127.0.0.1:\(engram.port)",
                "--since", "30m", "--end", "\(end / 1000)",
            ])
        }
        let now = Moment.now
        let future = try backfill("a", until: now + 9 * Self.minute)
        #expect(future.status == 0 && future.text.contains("in the future"), "\(future.text)")
        let finished = Moment.now
        let stored = try engram.queries().samples(
            "a",
            now - 30 * Self.minute...now + 9 * Self.minute
        )
        #expect(try #require(stored.first?.values?.last).timestamp <= finished)

        let start = (now - 10 * Self.minute) / 1000
        let path = "/api/v1/admin/tsdb/delete_series?match%5B%5D=b&start=\(start)"
        try #require(try engram.send(HTTPRequest.post(path)).isSuccess)
        let covered = try backfill("b", until: now)
        #expect(covered.status == 1 && covered.text.contains("is pending"), "\(covered.text)")
        #expect(try backfill("b", until: now - 11 * Self.minute).status == 0)
        #expect(try backfill("c", until: now).status == 0)
        #expect(try engram.stop() == 0)
    }

    @Test(arguments: [false, true])
    func `a backfill warns if its token cannot list the deletions`(isAdmin: Bool) throws {
        let folder = try ScratchFolder("backfill")
        let scopes = (["read", "write"] + (isAdmin ? ["admin"] : [])).flatMap { ["--scope", $0] }
        let token = try Command.run(
            [try Executable.engram.path, "tokens", "create", "--tenant", "a"] + scopes
                + ["--data-directory", folder.file("data")]
        )
        try folder.write(token, to: "token")
        try folder.write("groups: [{name: g, rules: [{record: a, expr: '1'}]}]", to: "new.yml")
        let engram = try EngramProcess.single(
            ["--auth-mode", "token"],
            dataDirectory: folder.file("data")
        )
        let run = try CommandRun([
            "rules", "backfill", folder.file("new.yml"), "--url", "http://127.0.0.1:\(engram.port)",
            "--since", "30m", "--token-file", folder.file("token"),
        ])
        let warnings = run.text.split(separator: "\n").filter { $0.hasPrefix("Warning") }
        #expect(run.status == 0 && warnings.count == (isAdmin ? 0 : 1), "\(run.text)")
        #expect(warnings.allSatisfy { $0.contains("pending deletions cannot be listed") })
        let refused = try CommandRun([
            "rules", "backfill", folder.file("new.yml"), "--url", "http://127.0.0.1:\(engram.port)",
            "--since", "30m",
        ])
        #expect(refused.status == 1 && !refused.text.contains("Warning"), "\(refused.text)")
        #expect(try engram.stop() == 0)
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
        let range = try backfill("groups: [{name: g, rules: [{record: a, expr: 'b[5m] @ end()'}]}]")
        #expect(range.status == 1 && range.text.contains("not a vector"), "\(range.text)")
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
