import JSONCoding
import MetricsModel
import QueryScripts
import Ruling
import TestSupport
import Testing

/// A job runs each minute for an hour, and fails six times; `timeouts` never exists.
@Suite struct QueryIndicatorTests {
    private func row(_ part: String) async throws -> JSON {
        let series = try [("runs{job='a'}", "1x59"), ("failures{job='a'}", "0x53 1x5")].map {
            try SeriesNotation.series($0, $1, from: ObjectiveBench.time(1), step: 60_000)
        }
        let fields = "total: 'sum_over_time(runsW)', \(part)".replacing("W", with: "[{{.window}}]")
        return try await ObjectiveBench(fields, series).rows(at: 60)[0]
    }

    @Test(arguments: [
        "bad: 'sum_over_time(failuresW) + (sum_over_time(timeoutsW) or vector(0))'",
        "bad: '(sum_over_time(timeoutsW) or vector(0)) + (sum_over_time(failuresW) or vector(0))'",
        "bad: 'sum_over_time(timeoutsW) + sum_over_time(failuresW) + sum_over_time(timeoutsW)'",
        "bad: '(sum_over_time(failuresW) + sum_over_time(timeoutsW)) > 0 or vector(0)'",
        "bad: 'sum_over_time(runsW) - count_over_time((failures == 0)[{{.window}}:1m])'",
        "bad: 'sum_over_time(runsW) - count_over_time((failures == 0)[{{.window}}:1m]) - sum_over_time(timeoutsW)'",
        "bad: 'sum_over_time(runsW) - (sum_over_time(timeoutsW) + count_over_time((failures == 0)[{{.window}}:1m]))'",
        "bad: 'sum_over_time(failuresW) - on(job) sum_over_time(timeoutsW)'",
        "bad: 'sum_over_time(timeoutsW) + ignoring(reason) sum_over_time(failuresW)'",
        "bad: '(sum_over_time(runsW) - sum_over_time(timeoutsW)) or sum_over_time(failuresW)'",
        "bad: 'clamp_min(sum_over_time(failuresW) - sum_over_time(timeoutsW), 0)'",
        "bad: 'sum by (job) (sum_over_time(failuresW) + sum_over_time(timeoutsW))'",
        "good: 'sum_over_time(runsW) - sum_over_time(failuresW) - (sum_over_time(timeoutsW) or vector(0))'",
    ])
    func `a missing operand does not hide the events of the other one`(part: String) async throws {
        #expect(try await row(part).counts == [60, 6, 0])
    }

    @Test func `a difference with an offset does not count a whole counter after a gap`()
        async throws
    {
        let series = try [("runs", "1x59"), ("failures", "900x19 _x20 900x19")].map {
            try SeriesNotation.series($0, $1, from: ObjectiveBench.time(1), step: 60_000)
        }
        let fields =
            "total: 'sum_over_time(runs[{{.window}}])', bad: 'failures - failures offset {{.window}}'"
        #expect(try await ObjectiveBench(fields, series).rows(at: 60)[0].counts == [60, 0, 0])
    }

    @Test(arguments: Effort.seeds(0..<20 as Range<UInt64>))
    func `sums over time are exact at every minute`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let failures = (0..<30).map { _ in Int.random(in: 0..<4, using: &random) == 0 ? 1000 : 0 }
        let runs = failures.map { $0 + Int.random(in: 0..<2000, using: &random) }
        let successes = zip(runs, failures).map(-)
        let series = try [("runs", runs), ("failures", failures), ("successes", successes)].map {
            let values = $1.map { $0 == 0 ? "_" : "\($0)" }.joined(separator: " ")
            return try SeriesNotation.series($0, values, from: ObjectiveBench.time(1), step: 60_000)
        }
        for part in [
            "bad: 'sum(sum_over_time(failuresW)) or vector(0)'",
            "good: 'sum_over_time(successesW)'",
        ] {
            let fields = "total: 'sum_over_time(runsW)', \(part)".replacing(
                "W",
                with: "[{{.window}}]"
            )
            let bench = try ObjectiveBench(fields, series)
            for minute in 1...30 {
                let row = try await bench.rows(at: minute)[0]
                let expected = [runs, failures, []].map { Double($0.prefix(minute).reduce(0, +)) }
                #expect(row.counts.map { $0?.rounded() } == expected, "\(part) at \(minute)")
                #expect(!row.warnings.contains("estimated"))
            }
        }
    }

    @Test(arguments: [(minute: 52, warns: true), (57, true), (60, false), (67, false)])
    func `events of an incomplete interval that are only estimated have a warning`(
        minute: Int,
        warns: Bool
    ) async throws {
        let series = try [("runs", "1x59"), ("failures", "0x53 1x5")].map {
            try SeriesNotation.series($0, $1, from: ObjectiveBench.time(1), step: 60_000)
        }
        let fields = "total: 'max_over_time(runsW)', bad: 'max_over_time(failuresW)'"
        let bench = try ObjectiveBench(fields.replacing("W", with: "[{{.window}}]"), series)
        #expect(try await bench.rows(at: minute)[0].warnings.contains("estimated") == warns)
    }

    @Test func `a rule shows only five warnings of its queries`() async throws {
        let runs = try SeriesNotation.series(
            "runs",
            "0+1x59",
            from: ObjectiveBench.time(1),
            step: 60_000
        )
        let fields = """
            total: 'R + R - R', bad: '-1 * R * max_over_time(runs[{{.window}}:10m])'
            """
        var bench = try ObjectiveBench(
            fields.replacing("R", with: "rate(runs[{{.window}}])"),
            [runs]
        )
        _ = try await bench.alerts(at: 60)
        let warning = try #require(bench.state.rules.compactMap(\.warning).first)
        #expect(warning.hasSuffix("The report has more warnings."))
        #expect(!warning.contains("PromQL computes"))
        #expect(try await bench.rows(at: 60)[0].warnings.contains("PromQL computes"))
    }

    /// The series `waiting` is always 5, and the series `allowed` is its threshold.
    ///
    /// The threshold is 8 at first, then has no samples, and is 4 in the last two intervals. In the queries, `T` stands
    /// for the threshold.
    @Test(
        arguments: [
            "max_over_time(waitingW) - T", "sum_over_time(waitingW) / 5 - T",
            "max_over_time(waitingW) + -T", "max_over_time(waitingW) + T * -1",
            "max_over_time(waitingW) + (0 - T)", "0 * waiting - T + max_over_time(waitingW)",
        ],
        [
            "allowed", "last_over_time(allowedW)", "sum(avg_over_time(allowedW))",
            "(2 * min_over_time(allowedW) / 2)", "(allowed + 0 * waiting)",
            "(allowed + 0 * sum_over_time(waitingW))",
            "sum_over_time(allowedW) / count_over_time(allowedW)",
        ]
    )
    func `a missing threshold does not count as 0`(excess: String, threshold: String) async throws {
        let series = try [("waiting", "5x59"), ("allowed", "8x19 _x30 4x9")].map {
            try SeriesNotation.series($0, $1, from: ObjectiveBench.time(1), step: 60_000)
        }
        let fields =
            "total: 'count_over_time(waitingW)', bad: 'clamp_min(\(excess), 0)'"
            .replacing("T", with: threshold)
            .replacing("W", with: "[{{.window}}]")
        let row = try await ObjectiveBench(fields, series).rows(at: 60)[0]
        #expect(row.counts == [60, 2, 0])
        #expect(row.warnings.contains("has no default"))
    }

    @Test(arguments: [
        ("bad: 'sum_over_time(failuresW) - sum_over_time(timeoutsW)'", "nothing is subtracted"),
        ("bad: 'clamp_min(sum_over_time(failuresW) + correction, 0)'", "that term counts as 0"),
        ("bad: 'sum_over_time(correctionW) + sum_over_time(failuresW)'", "that term counts as 0"),
        ("bad: 'sum_over_time(failuresW) * sum_over_time(timeoutsW)'", "has no default"),
        ("good: 'sum_over_time(sucesses{le=\"1\"}W)'", "No event is good"),
        (
            "bad: '" + String(repeating: "0 * sum_over_time(runsW) + ", count: 9)
                + "sum_over_time(falureW)'",
            "falure"
        ),
        ("good: 'sum(sum_over_time(runsW))'", "the same labels"),
        ("bad: 'sum(sum_over_time(failuresW))'", "the same labels"),
    ])
    func `events without a match cause a warning`(part: String, warning: String) async throws {
        #expect(try await row(part).warnings.contains(warning))
        #expect(try await !row("bad: 'sum_over_time(failuresW)'").warnings.contains(warning))
    }
}
