import JSONCoding
import MetricsModel
import QueryScripts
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
        "good: 'sum_over_time(runsW) - sum_over_time(failuresW) - (sum_over_time(timeoutsW) or vector(0))'",
    ])
    func `a missing operand does not hide the events of the other one`(part: String) async throws {
        #expect(try await row(part).counts == [60, 6, 0])
    }

    @Test(arguments: [
        ("bad: 'sum_over_time(failuresW) - sum_over_time(timeoutsW)'", "has no default"),
        ("good: 'sum(sum_over_time(runsW))'", "the same labels"),
        ("bad: 'sum(sum_over_time(failuresW))'", "the same labels"),
    ])
    func `events without a match cause a warning`(part: String, warning: String) async throws {
        #expect(try await row(part).warnings.contains(warning))
        #expect(try await !row("bad: 'sum_over_time(failuresW)'").warnings.contains(warning))
    }

    @Test(arguments: [
        "error_ratio: 'avg_over_time(downW)'",
        "total: 'count_over_time(downW)', bad: 'sum_over_time(downW)'",
    ])
    func `a window below five minutes sees only its own samples`(indicator: String) async throws {
        let down = try SeriesNotation.series(
            "down",
            "0x57 1x1 0x9",
            from: ObjectiveBench.time(1),
            step: 60_000
        )
        let alerts = ", alerts: [{alert: A, windows: [{long: 5m, short: 1m, factor: 10}]}]"
        var bench = try ObjectiveBench(
            indicator.replacing("W", with: "[{{.window}}]") + alerts,
            [down]
        )
        for minute in 58...63 {
            let isDown = (59...60).contains(minute)
            #expect(try await bench.alerts(at: minute).isEmpty == !isDown, "at \(minute)")
            let rate = try await bench.value(
                of: "engram:objective:burn_rate{window='1m'}",
                at: minute
            )
            #expect(rate?.rounded() == (isDown ? 1000 : 0), "at \(minute)")
        }
    }
}
