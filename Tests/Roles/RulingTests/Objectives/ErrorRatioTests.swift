import JSONCoding
import MetricsModel
import QueryScripts
import TestSupport
import Testing

/// In the queries of these tests, `W` stands for the range of the window.
@Suite struct ErrorRatioTests {
    private typealias Bench = ObjectiveBench

    private func bench(
        _ query: String,
        period: String = "30d",
        _ series: [Bench.Series] = []
    ) throws -> Bench {
        let ratio = query.replacing("W", with: "[{{.window}}]")
        return try Bench("error_ratio: '\(ratio)', period: \(period)", series)
    }

    /// The series `up` has no samples for one of the four hours that the test evaluates.
    ///
    /// The series `old` ends about a day before the first hour, and `busy` exists only in the last two hours.
    @Test(arguments: [
        ("absent_over_time(upW) or absent(up)", 48.0, "without samples"),
        ("max(absent_over_time(upW))", 48, "without samples"),
        ("max_over_time(absent_over_time(up[1m])[{{.window}}:1m]) / 1", 48, "without samples"),
        ("absent_over_time(upW) and on() busy", 24, "with a query result"),
        ("absent_over_time(upW) unless on() old", 48, "without samples"),
        ("1 - (avg(avg_over_time(upW)) or vector(0)) > 0", 48, "without samples"),
        ("1 - (avg_over_time(upW) or on() vector(0))", 12, "only of a default value"),
        ("absent_over_time(upW) == 1", 48, "without samples"),
        ("absent_over_time(upW) and on() absent(old)", 48, "without samples"),
        ("absent_over_time(upW) * on() absent(never)", 48, "without samples"),
        ("absent_over_time(up{job=\"a\"}W) or vector(0)", 48, "without samples"),
        ("absent_over_time(up{job=\"a\"}W) and on(job) busy", 24, "with a query result"),
        ("absent_over_time(upW) or 1 - avg(avg_over_time(upW))", 48, "without samples"),
        (
            "(max(absent_over_time(upW) > 0) or vector(0)) / (vector(1) > 0) >= 0", 48,
            "without samples"
        ),
        ("(avg(avg_over_time(upW)) or vector(0)) < bool 1", 48, "without samples"),
    ])
    func `a ratio counts its good times, or says why not`(
        query: String,
        events: Double,
        hint: String
    ) async throws {
        let series = try [
            ("up{job='a'}", "1x119 _x60 1x59", 1), ("old", "1x9", -Bench.day),
            ("busy{job='a'}", "1x119", 121),
        ].map {
            try SeriesNotation.series($0, $1, from: Bench.time($2), step: 60_000)
        }
        let row = try await bench(query, series).rows(at: 240)[0]
        #expect(row.counts == [events, 12, 0] && row.warnings.contains(hint))
    }

    @Test(arguments: [
        "(sum(rate(badW)) > 0) / sum(rate(allW))", "rate(badW) / rate(allW) > 0.05",
        "count(min_over_time(upW) == 0) / count(up)",
        "1 - count(min_over_time(upW) == 1) / count(up)",
        "avg_over_time((down != 0)[{{.window}}:])", "0.5 < avg_over_time(downW) unless maintenance",
        "(count by (job) (min_over_time(upW) == 0) / count by (job) (up)) or vector(0)",
        "vector(1) and on() avg_over_time(upW) < 1",
        "absent_over_time(up{job=\"a\"}W) or down == 1",
        "1 * absent_over_time(upW)", "absent_over_time(upW) or down == 1",
        "absent_over_time(upW) == 0", "absent(maintenance) * avg_over_time(downW)",
        "count(min_over_time(replicasW) <= 1) / count(replicas)",
        "count(min_over_time(delayW) >= 0) / count(delay)",
        "(rate(badW) > 0 or rate(oldW)) / rate(allW)", "rate(oldW) or rate(badW) > 0",
        "count(pods unless max_over_time(readyW)) / count(pods)",
        "count(a unless max_over_time(bW)) / (count(a unless max_over_time(bW)) + count(b))",
    ])
    func `a ratio that drops its good or bad times is refused`(query: String) {
        let error = #expect(throws: (any Error).self) { try bench(query) }
        #expect(String(describing: error).contains("would not count"))
    }

    @Test(arguments: [
        "rate(badW) / rate(allW) >= 0 <= 1", "1 - avg(rate(goodW) / rate(allW) >= 0)",
        "sum_over_time((r >= 0)[{{.window}}:]) / count_over_time((r >= 0)[{{.window}}:])",
        "(rate(badW) > 0 or 0 * rate(allW)) / rate(allW)", "rate(badW) / rate(allW) or absent(up)",
        "sum(rate(badW) and on(pod) canary) / sum(rate(allW) and on(pod) canary)",
        "sum(rate(badW) unless on() maintenance) / (sum(rate(allW)) > 10)",
        "rate(badW) / rate(allW) > 0 unless on(job) maintenance",
        "avg_over_time(rW) == avg_over_time(rW)", "0 <= avg_over_time(rW)",
        "avg_over_time(rW) > -1",
        "avg_over_time(rW) != 0", "(rate(badW) >= 0) / rate(allW)",
        "avg_over_time(rW) * on(pod) group_left() (ready == 1)",
        "avg(avg_over_time(rW)) or (vector(0) and on() up)",
    ])
    func `guards, defaults and exclusions are accepted`(query: String) {
        #expect(throws: Never.self) { try bench(query) }
    }

    @Test(arguments: ["error_ratio: 'Q'", "total: 'Q', bad: failures", "total: runs, good: 'Q'"])
    func `a long query is refused before its operands are copied`(fields: String) {
        let operand = "avg_over_time(\(String(repeating: "a", count: 20_000))[{{.window}}])"
        let query = operand + String(repeating: " + (b or vector(0))", count: 100)
        let both = fields.replacing(/failures|runs/, with: "'avg_over_time(a[{{.window}}])'")
        let error = #expect(throws: (any Error).self) {
            try Bench(both.replacing("Q", with: query))
        }
        #expect(String(describing: error).contains("16 KiB at most"))
    }

    @Test func `defaults cannot multiply the size of a query`() throws {
        func chain(_ count: Int) -> String {
            "avg_over_time(aW)" + String(repeating: " + (b or vector(0))", count: count)
        }
        #expect(throws: Never.self) { try bench(chain(12)) }
        let error = #expect(throws: (any Error).self) { try bench(chain(24)) }
        #expect(String(describing: error).contains("too many defaults"))
    }

    @Test func `each absent series has its own budget and alerts, with its labels`() async throws {
        let series = try [("up{job='$1'}", "1x179"), ("up{job='b'}", "1x239")].map {
            try SeriesNotation.series($0, $1, from: Bench.time(1), step: 60_000)
        }
        var bench = try bench(
            "absent_over_time(up{job=\"$1\"}W) or absent_over_time(up{job=\"b\"}W)",
            series
        )
        let rows = try await bench.rows(at: 240)
        #expect(rows.map { $0["labels"]?["job"]?.string } == ["$1", "b"])
        #expect(rows.map(\.counts) == [[48, 12, 0], [48, 0, 0]])
        #expect(try await bench.alerts(at: 240).map { $0.value(of: "job") } == ["$1", "$1"])
    }

    /// In each interval, the target is up, down or missing, and may be under maintenance.
    @Test(arguments: UInt64(0)..<24)
    func `each interval is counted or reported as missing`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        func draw(_ values: [String]) -> [String] {
            (0..<12).flatMap { _ in
                Array(repeating: values[Int.random(in: values.indices, using: &random)], count: 2)
            }
        }
        let (states, excluded) = (draw(["0", "1", "_"]), draw(["_", "_", "1"]))
        // Both series begin with an interval before the period.
        let series = try [("up{job='a'}", states), ("maintenance", excluded)].map {
            let values = (["1"] + $1).joined(separator: " ")
            return try SeriesNotation.series($0, values, from: Bench.time(0), step: 300_000)
        }
        let forms: [(query: String, good: [String], bad: [String])] = [
            ("1 - avg_over_time(upW)", ["1"], ["0"]),
            ("1 - avg(avg_over_time(upW)) or vector(0)", ["1"], ["0"]),
            ("1 - (avg(avg_over_time(upW)) or vector(0))", ["1"], ["0", "_"]),
            ("absent_over_time(up{job=\"a\"}W)", ["0", "1"], ["_"]),
        ]
        for form in forms {
            for excludes in [false, true] {
                let query = excludes ? "(\(form.query)) unless on() maintenance" : form.query
                let counted = zip(states, excluded).filter { !excludes || $1 == "_" }.map(\.0)
                let bad = counted.count { form.bad.contains($0) }
                let all = bad + counted.count { form.good.contains($0) }
                let row = try await bench(query, period: "2h", series).rows(at: 120)[0]
                let missing = row.warnings.firstMatch(of: /no result in (\d+) of 24/)
                #expect(row.counts == [Double(all), Double(bad), 0], "\(query)")
                #expect(missing.flatMap { Int($0.1) } ?? 0 == 24 - all, "\(query)")
            }
        }
    }

    /// The probe fails for one of four hours; `failures` exists only in that hour.
    @Test(arguments: [
        "1 - (count by (job) (min_over_time(probeW) == 1) or vector(0)) / count by (job) (probe)",
        "(count by (job) (min_over_time(probeW) < 1) or on() vector(0)) / count by (job) (probe)",
        "(sum_over_time(failuresW) or vector(0)) / count_over_time(probeW)",
        "(sum_over_time(failuresW) or vector(0)) / (count_over_time(probeW) > 0)",
        "(count_over_time(probeW) - (sum_over_time(probeW) > 0 or vector(0))) / count_over_time(probeW)",
    ])
    func `the default of an operand has the labels of the other operand`(query: String) async throws
    {
        let series = try [
            ("probe{job='a'}", "1x119 0x59 1x59"), ("failures{job='a'}", "_x120 1x59"),
        ].map {
            try SeriesNotation.series($0, $1, from: Bench.time(1), step: 60_000)
        }
        #expect(try await bench(query, series).rows(at: 240).map(\.counts) == [[48, 12, 0]])
    }

    @Test func `an absence with other labels than the ratio beside it counts its good times`()
        async throws
    {
        let up = try SeriesNotation.series(
            "up{job='a', pod='b'}",
            "1x119 _x60 1x59",
            from: Bench.time(1),
            step: 60_000
        )
        let query = "1 - avg_over_time(upW) or absent_over_time(up{job=\"a\"}W)"
        let rows = try await bench(query, [up]).rows(at: 240)
        #expect(rows.map(\.counts) == [[48, 12, 0], [36, 0, 0]])
    }

    @Test func `an absence that only excludes times gets no warning about times without samples`()
        async throws
    {
        let down = try SeriesNotation.series("down", "1x59", from: Bench.time(1), step: 60_000)
        let row = try await bench("avg_over_time(downW) and on() absent(maintenance)", [down]).rows(
            at: 60
        )[0]
        #expect(row.counts == [12, 12, 0] && !row.warnings.contains("without samples"))
    }

    /// Each of four outages fills exactly one interval.
    @Test(arguments: ["absent_over_time(beatW)", "1 - min_over_time(probeW)"])
    func `finished outages count the same at any time`(query: String) async throws {
        let series = try [("beat", "_x5"), ("probe", "0x4")].map { name, outage in
            let values = String(repeating: "1x24 \(outage) ", count: 4) + "1x59"
            return try SeriesNotation.series(name, values, from: Bench.time(1), step: 60_000)
        }
        var bench = try bench(query, series)
        for minute in 150...155 {
            let row = try await bench.rows(at: minute)[0]
            #expect(row.counts.map { $0.map { ($0 * 5).rounded() } } == [Double(minute), 20, 0])
            _ = try await bench.alerts(at: minute)
            let left = try #require(
                try await bench.value(of: "engram:objective:budget_left", at: minute)
            )
            #expect(abs(left - (1 - 20 / Double(minute) / 0.001)) < 0.001, "at \(minute)")
        }
    }

    @Test func `short windows end at the time of the evaluation`() async throws {
        let probe = try SeriesNotation.series(
            "probe",
            "1x119 0x1",
            from: Bench.time(1),
            step: 60_000
        )
        var bench = try bench("1 - avg_over_time(probeW)", [probe])
        _ = try await bench.alerts(at: 122)
        for (window, minutes) in [("5m", 5.0), ("1h", 60)] {
            let rate = try await bench.value(
                of: "engram:objective:burn_rate{window='\(window)'}",
                at: 122
            )
            #expect(abs(try #require(rate) - 2 / minutes / 0.001) < 0.001)
        }
        let reported = try #require(try await bench.rows(at: 122)[0]["burn_rate"]?.number)
        #expect(abs(reported - 2.0 / 60 / 0.001) < 0.01)
    }

    /// The series `a` and `b` have a sample in each of the 48 intervals, and `rare` has one only in some.
    ///
    /// No query is meant to exclude intervals from the objective, so each accepted query must count all 48.
    @Test(arguments: UInt64(0)..<8)
    func `a random ratio is refused or counts every interval`(seed: UInt64) async throws {
        var queries = RandomRatios(random: SeededGenerator(seed: seed))
        let series = try ["a{pod='1'}", "a{pod='2'}", "b{pod='1'}", "b{pod='2'}", "rare{pod='1'}"]
            .map {
                try SeriesNotation.series(
                    $0,
                    queries.values(of: $0),
                    from: Bench.time(5),
                    step: 300_000
                )
            }
        var refusals = 0
        for _ in 0..<40 {
            let amount = queries.amount()
            var accepted = try? bench("\(amount) / count(last_over_time(aW))", series)
            if accepted == nil {
                refusals += 1
                accepted = try bench("(\(amount) or vector(0)) / count(last_over_time(aW))", series)
            }
            #expect(try await accepted?.rows(at: 240).map { $0.counts[0] } == [48], "\(amount)")
        }
        #expect((1..<40).contains(refusals))
    }
}

private struct RandomRatios {
    var random: SeededGenerator

    mutating func values(of series: String) -> String {
        (0..<48).map { _ in
            pick(series.hasPrefix("rare") ? ["_", "_", "1"] : ["-1", "0", "1", "2"])
        }
        .joined(separator: " ")
    }

    /// An expression with at most one result, which has no labels.
    mutating func amount() -> String {
        let sum = "\(pick(["sum", "count"]))(\(vector(depth: 3)))"
        let other = "count(\(vector(depth: 1)))"
        return pick([
            sum, sum, "(\(sum) + \(other))", "(\(sum) or \(other))", "(\(sum) or 0 * \(other))",
        ])
    }

    private mutating func vector(depth: Int) -> String {
        guard depth > 0 else { return "last_over_time(\(pick(["a", "b"]))W)" }
        let left = vector(depth: depth - 1)
        let right = vector(depth: Int.random(in: 0..<depth, using: &random))
        let (comparison, bound) = (pick(["==", "!=", ">", ">=", "<", "<="]), pick(["0", "1"]))
        return pick([
            left, left, "abs(\(left))", "(\(left) + \(right))", "(\(left) or \(right))",
            "(\(left) \(comparison) \(bound))", "(\(bound) \(comparison) \(left))",
            "(\(left) \(comparison) bool \(bound))", "(\(left) or last_over_time(rareW))",
            "(\(left) \(pick(["and", "unless"])) (\(right) > 0))",
        ])
    }

    private mutating func pick(_ texts: [String]) -> String {
        texts[Int.random(in: texts.indices, using: &random)]
    }
}
