import MetricsModel
import Ruling
import Testing

@Suite struct ShortWindowTests {
    /// All requests fail in the minutes 21 to 30.
    private func series(scrapedEvery seconds: Int) -> [ObjectiveBench.Series] {
        func failed(_ second: Int) -> Int { min(max(second - 1200, 0), 600) }
        let metrics: [(String, (Int) -> Int)] = [
            ("all", { 1000 + $0 }), ("good", { 1000 + $0 - failed($0) }),
            ("down", { failed($0) - failed($0 - 1) }),
        ]
        return metrics.map { name, value in
            let times = stride(from: 0, through: 2400, by: seconds)
            let samples = SampleColumns(
                timestamps: times.map { ObjectiveBench.time(0) + 1000 * Int64($0) },
                values: times.map { Double(value($0)) }
            )
            return (["__name__": name], samples)
        }
    }

    @Test(
        arguments: [
            "error_ratio: 'avg_over_time(downW)'",
            "total: 'count_over_time(downW)', bad: 'sum_over_time(downW)'",
            "error_ratio: '1 - rate(goodW) / rate(allW)'",
            "error_ratio: '1 - (rate(goodW) / rate(allW) or vector(0))'",
            "total: 'max(rate(allW))', good: 'max(rate(goodW))'",
        ],
        [15, 20, 60, 120]
    )
    func `a short window sees only its own samples, or is widened with a warning`(
        indicator: String,
        scrapeSeconds: Int
    ) async throws {
        let alerts = ", alerts: [{alert: A, windows: [{long: 10m, short: 1m, factor: 10}]}]"
        var bench = try ObjectiveBench(
            indicator.replacing("W", with: "[{{.window}}]") + alerts,
            series(scrapedEvery: scrapeSeconds)
        )
        let isWidened = scrapeSeconds > 20
        for minute in isWidened ? [19, 20, 25, 30, 35] : [20, 21, 30, 31] {
            let isDown = (21...30).contains(minute)
            #expect(try await bench.alerts(at: minute).isEmpty == !isDown, "at \(minute)")
            let rate = try await bench.value(
                of: "engram:objective:burn_rate{window='1m'}",
                at: minute
            )
            #expect(rate?.rounded() == (isDown ? 1000 : 0), "at \(minute)")
            #expect(
                bench.state.rules.contains { $0.warning?.contains("The window 1m") == true }
                    == isWidened
            )
            #expect(
                bench.state.rules.contains { $0.warning?.contains("PromQL computes") == true }
                    == indicator.contains("rate(")
            )
        }
    }
}
