import JSONCoding
import MetricsModel
import QueryScripts
import Ruling
import Testing
import Traffic

@Suite struct ObjectiveReportTests {
    private typealias Bench = ObjectiveBench

    private let day = Bench.day

    @Test(arguments: [(20, 600.0, 97.25), (5, 60_000, -175.03)])
    func `an outage costs as much as it has requests`(
        onDay: Int,
        failures: Double,
        left: Double
    ) async throws {
        let volume = { (minute: Int) in minute <= 15 * day ? 1000.0 : 10 }
        let series = Bench.requests(0...30 * day, every: 5, all: volume) {
            (1...60).contains($0 - onDay * day) ? volume($0) : 0
        }
        let row = try await Bench(Bench.counters, series).rows(at: 30 * day, isDetailed: true)[0]
        #expect(
            row.counts == [21_816_000, failures, 0] && row.percent() == left && row.warnings == ""
        )
        let start = Double(Bench.time(onDay * day) / 1000)
        #expect(
            row["incidents"]?.elements.map { one in ["start", "end", "bad"].map { one[$0]?.number }
            } == [[start, start + 3600, failures]]
        )
        #expect(row["history"]?.elements.last?.elements.last == row["left"])
    }

    @Test func `no series of errors leaves the whole budget, and no requests an unknown one`()
        async throws
    {
        let good = Bench.counter(["code": "200"], 0...30 * day, every: 5) {
            $0 > 29 * day ? 990 : 1000
        }
        let bench = try Bench(
            Bench.counters,
            [good, Bench.counter(["code": "500"], 29 * day...30 * day, every: 5) { _ in 10 }]
        )
        let (early, late) = (try await bench.rows(at: 15 * day), try await bench.rows(at: 30 * day))
        #expect(
            early[0].percent() == 100
                && early[0].warnings == "Samples cover only 50 % of the period."
        )
        #expect(late[0].counts == [43_200_000, 14_400, 0] && late[0].percent() == 66.67)
        for series in [[], [Bench.counter([:], 0...60) { _ in 0 }]] {
            let row = try await Bench(Bench.counters, series).rows(at: 60)[0]
            #expect(row["left"] == .null && row.warnings.contains("no samples") == series.isEmpty)
        }
    }

    @Test(arguments: [("a", [50.0, 0]), ("new", [10, 40])])
    func `the first value of a counter is certain only if its pod was scraped before`(
        pod: String,
        expected: [Double?]
    ) async throws {
        let born = try SeriesNotation.series(
            "requests{code='500', pod='\(pod)'}",
            "40 40 45 3 5+0x26",
            from: Bench.time(30),
            step: 60_000
        )
        let row = try await Bench(Bench.counters, [Bench.counter([:], 0...60) { _ in 1000 }, born])
            .rows(at: 60)[0]
        #expect(
            Array(row.counts.dropFirst()) == expected
                && row.warnings.contains("may be old") == (pod == "new")
        )
    }

    @Test func `a month follows its time zone, and an edit keeps its counts`() async throws {
        let series = Bench.requests(-day...32 * day, every: 5) {
            (-59...180).contains($0) ? 100 : 0
        }
        let fields = Bench.counters + ", period: month, time_zone: europe/berlin"
        let (bench, edited) = (
            try Bench(fields, series),
            try Bench(fields + ", labels: {team: b}", target: 99.95, series)
        )
        #expect(try await bench.rows(at: 10 * day)[0].percent() == -25)
        let march = try await bench.rows(at: 32 * day, month: "2026-03")[0]
        #expect(["start", "end"].map { march[$0]?.number } == [1_772_319_600, 1_774_994_400])
        #expect(march.counts == [44_580_000, 18_000, 0] && march.percent() == 59.62)
        let april = try await edited.rows(at: 32 * day, isDetailed: true)[0]
        #expect(
            april.text(of: "month") == "2026-04" && april["periods"]?.elements[0].percent() == 19.25
        )
        #expect(april["indicator"] == march["indicator"])
    }

    @Test(arguments: [(250, [-100.0, -100]), (500, [80, 80]), (300, [-100, 80])])
    func `a bound between buckets gives a range`(bound: Int, expected: [Double?]) async throws {
        var series = [("250.0", 990.0), ("500", 999), ("+Inf", 1000)].map { le, count in
            Bench.counter(["__name__": "t_bucket", "le": le], 0...10) { _ in count }
        }
        let layout = "schema:-53 custom_values:[250 500]"
        series.append(
            try SeriesNotation.series(
                "t",
                "{{\(layout)}} {{\(layout) count:10000 buckets:[9900 90 10]}}",
                from: Bench.time(9),
                step: 60_000
            )
        )
        series.append(Bench.counter(["__name__": "t_count"], 0...10) { _ in 1000 })
        let (all, fast) = ("sum(rate(t_count[{{.window}}]))", "t_bucket{le=\"\(bound)\"}")
        for fields in [
            "histogram: t_bucket, at_most: \(bound)", "histogram: t, at_most: \(bound)",
            "total: t_count, good: '\(fast)'",
            "total: '\(all)', bad: '(\(all) - sum(rate(\(fast)[{{ .window }}])))'",
        ] {
            let row = try await Bench(fields, target: 99.5, series).rows(at: 10)[0]
            #expect([row.percent("left_at_worst"), row.percent()] == expected, "\(fields)")
            #expect(
                row.warnings.contains("between the buckets 250 and 500") == (bound == 300),
                "\(fields)"
            )
        }
    }

    @Test(arguments: [59, 20])
    func `buckets that are late or dropped make no event bad`(lastMinute: Int) async throws {
        let series = [
            Bench.counter([:], 0...60) { _ in 10 },
            Bench.counter(["__name__": "t_bucket", "le": "1"], 0...lastMinute) { _ in 10 },
        ]
        let row = try await Bench("total: requests, good: 't_bucket{le=\"1\"}'", series).rows(
            at: 60
        )[0]
        #expect(
            row.counts == [10 * Double(lastMinute), 0, 0]
                && row.warnings.contains("left out") == (lastMinute == 20)
        )
    }

    @Test func `any query is added up by five minutes, and each of its series has a budget`()
        async throws
    {
        let series = try [("a", "1x59"), ("b", "1x29 0x5 1x23")].map {
            try SeriesNotation.series("up{pod='\($0)'}", $1, from: Bench.time(1), step: 60_000)
        }
        for (fields, events) in [
            (
                "total: 'count_over_time(up[{{.window}}])', good: 'sum_over_time(up[{{.window}}])'",
                60.0
            ), ("error_ratio: '1 - avg_over_time(up[{{.window}}])'", 12),
        ] {
            let rows = try await Bench(fields, target: 80, series).rows(at: 60)
            #expect(
                rows.map { $0["labels"]?.text(of: "pod") } == ["b", "a"]
                    && rows.map { $0.percent() } == [50, 100]
            )
            #expect(rows[0].counts[0] == events)
        }
    }

    private static let (allRate, badRate) = (
        "sum(rate(requests[{{.window}}]))", "sum(rate(requests{code=\"500\"}[{{.window}}]))"
    )

    @Test(arguments: [
        "ALL > 0", "(ALL > 0) or vector(1)", "(ALL OR on() vector(1))", "ALL or vector(1e-9)",
        "clamp_min(ALL, 1)", "(ALL or vector(0)) + 0.001",
    ])
    func `a guard against a division by zero changes no count`(form: String) async throws {
        let fields = "total: '\(form.replacing("ALL", with: Self.allRate))', bad: '\(Self.badRate)'"
        let row = try await Bench(fields, Bench.requests(0...60) { _ in 1 }).rows(at: day)[0]
        #expect(row.counts == [60_000, 60, 0] && !row.warnings.contains("PromQL"))
    }

    @Test func `a good default value counts only while the selectors have samples`() async throws {
        let fields = "error_ratio: '\(Self.badRate) / \(Self.allRate) or vector(0)'"
        let row = try await Bench(fields, Bench.requests(1...60) { _ in 2 }).rows(at: day)[0]
        #expect(row.counts[0] == 12 && row.percent() == -100)
        #expect(row.warnings.contains("PromQL") && row.warnings.contains("cover only"))
    }

    @Test(arguments: [("UH", [6600.0, 600, 0]), ("UT", [6000, 0, 600]), ("-", [6000, 0, 600])])
    func `failures without a workload are bad if they found no pod, and otherwise uncertain`(
        flag: String,
        expected: [Double?]
    ) async throws {
        let series = [("cart", "200", "-", 100.0), ("unknown", "503", flag, 10)].map {
            workload,
            code,
            flag,
            count in
            let labels: Labels = [
                "__name__": "istio_requests_total", "reporter": "source", "source_workload": "web",
                "destination_workload": workload, "destination_workload_namespace": "shop",
                "destination_service": "cart.shop",
                "response_code": code, "response_flags": flag,
            ]
            return Bench.counter(labels, 0...60) { _ in count }
        }
        let row = try await Bench("workload: shop/cart", series).rows(at: 60)[0]
        #expect(
            row.counts == expected && row.warnings.contains("name no workload") == (flag != "UH")
        )
    }

    @Test func `impossible counts and too many budgets are named`() async throws {
        let swapped = try Bench(
            "bad: requests, total: 'requests{code=\"500\"}'",
            Bench.requests(0...10) { _ in 1 }
        )
        #expect(try await swapped.rows(at: 10)[0].warnings.contains("more bad events than"))
        let many = try Bench(
            Bench.counters + ", by: [pod]",
            (0...1000).map { Bench.counter(["pod": "\($0)"], 0...1) { _ in 1 } }
        )
        #expect(
            try await many.rows(at: 1).map {
                $0.text(of: "error").contains("more than 1000 budgets")
            } == [true]
        )
    }

    @Test(arguments: [0.0, 10])
    func `an excess of good events is named even if later failures offset it`(
        excess: Double
    ) async throws {
        let series = [
            Bench.counter([:], 0...600) { _ in 100 },
            Bench.counter(["__name__": "successes"], 0...600) {
                $0 <= 60 ? 100 + excess : (301...360).contains($0) ? 50 : 100
            },
        ]
        let row = try await Bench("total: requests, good: successes", series).rows(at: 600)[0]
        #expect(row.counts == [60_000, 3000 - 60 * excess, 0])
        #expect(
            row.warnings.firstMatch(of: /excess of (\d+)/).flatMap { Double($0.1) } ?? 0 == 60
                * excess
        )
    }

    @Test func `the events of a pause of days count after it`() async throws {
        var series = Bench.requests(0...9 * day, every: 5) { _ in 1 }
        for index in series.indices {
            series[index].samples.removeAll { (Bench.time(day)...Bench.time(8 * day)).contains($0) }
        }
        #expect(
            try await Bench(Bench.counters, series).rows(at: 9 * day)[0].counts == [
                12_960_000, 12_960, 0,
            ]
        )
    }

    @Test(arguments: [
        ("total: requests, bad: erors", "the name erors"),
        ("total: requests, bad: 'requests{status=\"500\"}'", "the label status"),
        ("total: requests, bad: errors, by: [code]", "belong to no budget"),
        ("total: requests, bad: 'requests{code=\"5..\"}'", "write =~"),
        ("total: requests, bad: 'requests{code=\"5xx\"}'", "no classes such as 5xx"),
        (ObjectiveBench.counters + ", by: [pood]", "the label pood"),
        ("total: 'requests{pod=\"a\"}', bad: 'requests{pod=\"aa\"}'", "check its spelling"),
        (
            "total: 'sum_over_time(requests[{{.window}}])', bad: 'sum_over_time(erors[{{.window}}])'",
            "check its spelling"
        ),
        (
            "error_ratio: 'max(rate(erors[{{.window}}]) / rate(requests[{{.window}}])) or vector(0)'",
            "check its spelling"
        ),
        ("error_ratio: 'max_over_time(errors[{{.window}}])'", "above 1"),
        ("error_ratio: 'max(rate(errors[{{.window}}:1h])) or vector(0)'", "longer step"),
        ("total: requests, good: 'requests{status!=\"500\"}'", "the label status"),
        ("total: requests, good: 'requests{code!=\"5..\"}'", "write !~"),
        ("total: requests, bad: 'requests{job=\"apii\"}'", "apii"),
        (
            "error_ratio: 'sum(rate(errors[{{.window}}])) / clamp_min(sum(rate(requests[{{.window}}])), 1)'",
            "hide failures"
        ),
        (
            "error_ratio: '1 - (sum(rate(good[{{.window}}])) or vector(1)) / sum(rate(requests[{{.window}}]))'",
            "hide failures"
        ),
        (
            "error_ratio: '1 - sum(rate(good[{{.window}}])) / sum(rate(requests[{{.window}}])) or vector(0)'",
            "hide failures"
        ),
        ("histogram: t, at_most: 1", "ends in _bucket"),
    ])
    func `a selector that is probably wrong gets a hint`(fields: String, hint: String) async throws
    {
        let series =
            Bench.requests(0...10) { _ in 1 } + [
                Bench.counter(["__name__": "errors"], 0...10) { _ in 1 }
            ]
        #expect(try await Bench(fields, series).rows(at: 10)[0].warnings.contains(hint))
    }

    @Test func `missing samples fire alerts if the query calls them bad`() async throws {
        let fields = "error_ratio: 'absent_over_time(requests[{{.window}}])'"
        var bench = try Bench(fields, Bench.requests(1...day) { _ in 0 })
        for (minute, count) in [(0, 0), (day, 0), (day + 30, 2), (9 * day, 2)] {
            #expect(try await bench.alerts(at: minute).count == count, "at \(minute)")
        }
    }

    @Test func `defaults of both the total and the bad events count, with a warning`() async throws
    {
        let fields = "total: '\(Self.allRate) or vector(1)', bad: '\(Self.badRate) or vector(1)'"
        let row = try await Bench(fields, Bench.requests(1...60) { _ in 0 }).rows(at: 70)[0]
        #expect(row.counts == [59_600, 600, 0] && row.warnings.contains("default value"))
    }

    @Test(arguments: [
        ("@ end()", "use @"), ("offset -1m", "negative offset"), ("offset 200y", "32 days"),
    ])
    func `a query that no recording can follow is refused`(shift: String, cause: String) {
        let error = #expect(throws: (any Error).self) {
            try Bench("error_ratio: 'avg_over_time(down[{{.window}}] \(shift))'")
        }
        #expect(String(describing: error).contains(cause))
    }

    @Test func `a probe every ten minutes covers the period`() async throws {
        let probe = try SeriesNotation.series("up", "1x23", from: Bench.time(10), step: 600_000)
        let bench = try Bench(
            "period: 4h, error_ratio: '1 - avg_over_time(up[{{.window}}])'",
            [probe]
        )
        let row = try await bench.rows(at: 240)[0]
        #expect(row.counts == [24, 0, 0] && !row.warnings.contains("cover only"))
    }
}
