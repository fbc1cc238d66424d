import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing
import Traffic

@testable import NetworkFixtures

/// The series of one scrape arrive at different times, as when some shards of a remote write are behind.
@Suite struct LateSeriesTests {
    private typealias Input = ServiceReportTests

    private static let name = "istio_request_duration_milliseconds"
    /// The events per second of each series; four in ten take more than 250 ms.
    private static let rates: [(le: String, rate: Double)] = [
        ("100", 2), ("250", 6), ("500", 9), ("+Inf", 10), ("", 10),
    ]
    /// Each indicator with the series that it reads.
    private static let indicators: [(fields: String, series: [String])] = [
        ("workload: shop/cart, latency: 250ms", ["100", "250", "500", "+Inf"]),
        ("histogram: \(name)_bucket, at_most: 250", ["250", "+Inf"]),
        ("total: \(name)_count, good: '\(name)_bucket{le=\"250\"}'", ["250", ""]),
    ]

    @Test(arguments: Effort.seeds(0..<40 as Range<UInt64>), [false, true])
    func `a histogram counts up to its last whole scrape, also behind summaries`(
        seed: UInt64,
        isFlushed: Bool
    ) async throws {
        var random = SeededGenerator(seed: seed)
        var delays: [String: Double] = [:]
        for (le, _) in Self.rates {
            delays[le] =
                .random(using: &random) ? 0 : 5 * Double(Int.random(in: 1...12, using: &random))
        }
        let node = MeshNode()
        try await node.write(
            Self.rates.map { [delays] le, rate in
                let name = Self.name + (le.isEmpty ? "_count" : "_bucket")
                return Input.series(["__name__": name, "le": le], every: 5) {
                    -$0 >= delays[le, default: 0] ? rate * ($0 + 7200) : nil
                }
            }
        )
        if isFlushed { _ = await node.node.ingester.flushAll() }
        for (fields, series) in Self.indicators {
            let objective = try MeshNode.objective(fields + ", period: 12h")
            let budget = try await node.budget(of: objective, isLive: true)
            let seconds = 7200 - (series.compactMap { delays[$0] }.max() ?? 0)
            #expect(budget["events"]?.number == 10 * seconds, "\(fields), \(delays)")
            #expect(budget["bad"]?.number == 4 * seconds, "\(fields), \(delays)")
            #expect(!budget.text(of: "warnings").contains(/could not be read|Late samples/))
        }
    }

    @Test(
        arguments: [(late: "all", le: ""), ("good", ""), ("good", "1")],
        [30.0, 120, 300, 600]
    )
    func `a total and its good series wait for each other for five minutes`(
        input: (late: String, le: String),
        delay: Double
    ) async throws {
        let node = MeshNode()
        try await node.write(
            [("all", "", 10.0), ("good", input.le, 9)].map { name, le, rate in
                Input.series(["__name__": name, "le": le], every: 5) {
                    name == input.late && -$0 < delay ? nil : rate * ($0 + 7200)
                }
            }
        )
        _ = await node.node.ingester.flushAll()
        let objective = try MeshNode.objective(
            "total: all, good: 'good{le=\"\(input.le)\"}', period: 12h".replacing(
                "{le=\"\"}",
                with: ""
            )
        )
        let budget = try await node.budget(of: objective, isLive: true)
        // If `waits` is true, both counters are counted only up to the last sample of the late one. Otherwise each is
        // counted up to its own last sample. The total waits for a late histogram bucket however long the delay is.
        let waits = delay <= 300 || !input.le.isEmpty
        let all = 10 * (7200 - (waits || input.late == "all" ? delay : 0))
        let good = 9 * (7200 - (waits || input.late == "good" ? delay : 0))
        #expect(budget["events"]?.number == all && budget["bad"]?.number == all - good)
        #expect(budget.text(of: "warnings").contains("one is late") == (delay > 60))
    }

    /// The labels that the counter of good or bad events has in addition to, or instead of, those of its total.
    private static let layouts: [(name: String, value: String)] = [
        ("cache", ""), ("cache", "a"), ("pod", "other"),
    ]

    @Test(arguments: Effort.seeds(0..<240 as Range<UInt64>), ["good", "bad"])
    func `a counter that is more than a minute late is waited for, or has a warning`(
        seed: UInt64,
        kind: String
    ) async throws {
        var random = SeededGenerator(seed: seed)
        // From no delay to more than an hour, in whole scrapes.
        let longest = 1 << Int.random(in: 2...10, using: &random)
        let delay = 5 * Double(Int.random(in: 0...longest, using: &random))
        let layout = Self.layouts[Int(seed % 3)]
        let node = MeshNode()
        try await node.write(
            (Bool.random(using: &random) ? [""] : ["0", "1"]).flatMap { replica in
                [
                    Input.series(["__name__": "all", "prometheus_replica": replica], every: 5) {
                        10 * ($0 + 7200)
                    },
                    Input.series(
                        Labels([("__name__", "part"), ("prometheus_replica", replica), layout]),
                        every: 5
                    ) { -$0 < delay ? nil : 5 * ($0 + 7200) },
                ]
            }
        )
        if Bool.random(using: &random) { _ = await node.node.ingester.flushAll() }
        let objective = try MeshNode.objective("total: all, \(kind): part, period: 12h")
        let budget = try await node.budget(of: objective, isLive: true)
        // If the counter of good events is late, its missing events would count as bad, so the total waits for it, up
        // to a limit. A late counter of bad events causes no false failures, so the total never waits for that counter.
        let waits = kind == "good" && delay <= (layout.value.isEmpty ? 300 : 60)
        let (all, part) = (10 * (7200 - (waits ? delay : 0)), 5 * (7200 - delay))
        #expect(budget["events"]?.number == all, "\(delay) s")
        #expect(budget["bad"]?.number == (kind == "good" ? all - part : part), "\(delay) s")
        let isWarned = budget.text(of: "warnings").contains("late or dropped")
        #expect(isWarned == (!waits && delay > 60), "\(delay) s")
    }

    /// Both series of one handler expire while they are idle, and the counter of good events expires first.
    @Test(arguments: ["", "a"], [false, true])
    func `an idle good counter expires without a warning`(
        extra: String,
        isFlushed: Bool
    ) async throws {
        let node = MeshNode()
        try await node.write(
            [("all", "", -4200.0), ("good", extra, -4500)].flatMap { name, extra, end in
                [
                    Input.series(["__name__": name, "handler": "busy", "cache": extra]) {
                        $0 + 7200
                    },
                    Input.series(["__name__": name, "handler": "idle", "cache": extra]) {
                        $0 > end ? nil : min($0, -5400) + 7200
                    },
                ]
            }
        )
        if isFlushed { _ = await node.node.ingester.flushAll() }
        let objective = try MeshNode.objective("total: all, good: good, period: 12h")
        let budget = try await node.budget(of: objective, isLive: true)
        #expect(budget["events"]?.number == 9000 && budget["bad"]?.number == 0)
        #expect(!budget.text(of: "warnings").contains("late"))
    }

    /// There is an idle and a busy pair of counters, and the good counter of the busy pair stops at `drop.end`.
    ///
    /// If `drop.end` is -9000, that counter has no samples at all.
    @Test(
        arguments: ["handler", "instance"],
        [(end: -9000.0, hasMarker: false), (-6000, false), (-6000, true), (-600, true)]
    )
    func `a dropped good counter is noticed beside an idle series`(
        label: String,
        drop: (end: Double, hasMarker: Bool)
    ) async throws {
        let node = MeshNode()
        func labels(_ name: String, _ value: String) -> Labels {
            Labels([("__name__", name), (label, value), ("cache", name == "good" ? "a" : "")])
        }
        let series = [
            Input.series(labels("all", "1")) { _ in 0 },
            Input.series(labels("good", "1")) { _ in 0 },
            Input.series(labels("all", "2")) { $0 + 7200 },
            Input.series(labels("good", "2")) {
                $0 <= drop.end
                    ? $0 + 7200 : drop.hasMarker && $0 == drop.end + 30 ? StaleMarker.value : nil
            },
        ]
        try await node.write(series.filter { !$0.samples.isEmpty })
        for (period, seconds) in [("12h", 7200.0), ("1h", 3600)] {
            let objective = try MeshNode.objective("total: all, good: good, period: \(period)")
            let budget = try await node.budget(of: objective, isLive: true)
            #expect(budget["bad"]?.number == min(seconds, -drop.end))
            #expect(budget.text(of: "warnings").contains("no counter of good events"))
        }
    }

    @Test(arguments: [(delay: 60.0, hasMarker: false), (300, false), (300, true)])
    func `a workload waits for a bucket with a warning, but not for one that has ended`(
        delay: Double,
        hasMarker: Bool
    ) async throws {
        let node = MeshNode()
        try await node.write(
            Input.buckets(["100", "250", "+Inf"]) { le, time in
                if le != "100" || time <= 7200 - delay { return time }
                return hasMarker && time == 7230 - delay ? StaleMarker.value : nil
            }
        )
        let objective = try MeshNode.objective("workload: shop/cart, latency: 250ms, period: 1h")
        let budget = try await node.budget(of: objective, isLive: true)
        #expect(budget["events"]?.number == (hasMarker ? 3600 : 3600 - delay))
        #expect(budget["bad"]?.number == 0)
        #expect(
            budget.text(of: "warnings").contains("lacks the bucket") == (delay > 60 && !hasMarker)
        )
    }

    /// Each series has one event in each sample, and the series `ok` of one pod is 30 minutes late.
    @Test(arguments: [
        ("total: 'sum(S(all))', good: 'sum(S(ok))'", true),
        ("total: 'sum(S(all))', bad: 'sum(S(ok))'", true),
        ("total: 'sum(S(ok))', bad: 'sum(S(all))'", true),
        ("total: 'sum(S(all))', bad: 'sum(S(all)) - sum(S(ok))'", true),
        ("total: 'sum(S(all{pod=\"a\"}))', good: 'sum(S(all{pod=\"b\"}))'", true),
        ("total: 'sum(S(all) and on(pod) ok)', bad: 'sum(S(all{pod=\"b\"}))'", true),
        ("error_ratio: '1 - sum(S(ok)) / sum(S(all))'", true),
        ("total: 'sum(S(ok))', good: 'sum(S(ok{pod=\"b\"}))'", false),
        ("total: 'sum(S(all)) + sum(S(ok))', good: 'sum(S(ok))'", false),
        ("error_ratio: 'sum(S(ok{pod=\"b\"})) / sum(S(ok))'", false),
    ])
    func `queries have a warning if a late series can invent or hide bad events`(
        fields: String,
        isWarned: Bool
    ) async throws {
        let node = MeshNode()
        try await node.write(
            [("all", "a"), ("all", "b"), ("ok", "a"), ("ok", "b")].map { name, pod in
                Input.series(["__name__": name, "pod": pod]) {
                    name == "ok" && pod == "b" && $0 > -1800 ? nil : 1
                }
            }
        )
        let queries = fields.replacing(/S\(([^)]*)\)/) { "sum_over_time(\($0.1)[{{.window}}])" }
        let budget = try await node.budget(of: try MeshNode.objective(queries + ", period: 1h"))
        #expect(budget.text(of: "warnings").contains("do not wait for late") == isWarned)
    }

    /// All events of the last five minutes fail, and the good counter has no samples in that time.
    @Test(arguments: [false, true])
    func `a total does not wait for a good counter that has ended`(restarts: Bool) async throws {
        let node = MeshNode()
        try await node.write([
            Input.series(["__name__": "all"]) { restarts && $0 > -300 ? $0 + 300 : $0 + 7200 },
            Input.series(["__name__": "good"]) {
                $0 <= -300 ? $0 + 7200 : $0 == -270 && !restarts ? StaleMarker.value : nil
            },
        ])
        let objective = try MeshNode.objective("total: all, good: good, period: 12h")
        let budget = try await node.budget(of: objective, isLive: true)
        #expect(budget["bad"]?.number == 300)
        #expect(budget.text(of: "warnings").contains("no counter of good events"))
    }
}
