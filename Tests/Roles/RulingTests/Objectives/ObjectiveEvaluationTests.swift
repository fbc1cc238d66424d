import JSONCoding
import MetricsModel
import Ruling
import TestSupport
import Testing

@Suite struct ObjectiveEvaluationTests {
    private typealias Bench = ObjectiveBench

    static let sloth = """
        version: prometheus/v1
        service: shop
        labels: {team: a, indicator: errors}
        slos:
          - name: up
            objective: 99.9
            sli:
              events:
                error_query: sum(rate(requests{code="500"}[{{.window}}])) or vector(0)
                total_query: sum(rate(requests[{{.window}}]))
            alerting: {name: Burn, page_alert: {labels: {severity: pager}}}
        """

    static let pyrra = """
        apiVersion: pyrra.dev/v1alpha1
        kind: ServiceLevelObjective
        metadata: {name: up, labels: {role: rules, pyrra.dev/team: a}}
        spec:
          target: "99"
          window: 30d
          alerting: {severities: {slowBurn: info}}
          indicator:
            ratio:
              errors: {metric: 'requests{job="{{api", code="500"}'}
              total: {metric: 'requests{job="{{api", code=~".+"}'}
              grouping: [pod]
        """

    @Test func `the alerts of Sloth have its labels, and begin and end at the exact minutes`()
        async throws
    {
        // Older samples are sparse only to keep the test short.
        let series = Bench.requests(-30 * Bench.day...100) { (1...60).contains($0) ? 100 : 0 }.map {
            labels,
            samples in
            var samples = samples
            samples.removeAll { $0 < Bench.time(-400) && !$0.isMultiple(of: 300_000) }
            return (labels, samples)
        }
        var bench = try Bench(file: Self.sloth, series)
        let ticket: Labels = [
            "alertname": "Burn", "team": "a", "indicator": "errors", "sloth_id": "shop-up",
            "sloth_service": "shop", "sloth_slo": "up", "sloth_severity": "ticket",
        ]
        let page = ticket.setting("sloth_severity", to: "page").setting("severity", to: "pager")
        let story: [(Int, Set<Labels>)] = [
            (8, []), (9, [page]), (43, [page]), (44, [page, ticket]), (60, [page, ticket]),
            (88, [page, ticket]), (89, [ticket]),
        ]
        for (minute, expected) in story {
            #expect(try await bench.alerts(at: minute) == expected, "minute \(minute)")
        }
        #expect(try await bench.value(of: "engram:objective:burn_rate{window='1h'}", at: 60) == 100)
        #expect(
            try await bench.value(
                of:
                    "round(10000 * engram:objective:budget_left{team='a', objective_namespace='slos'})",
                at: 89
            ) == 8611
        )
    }

    @Test func `the alerts of Pyrra have its labels and its scaled times`() async throws {
        var bench = try Bench(
            file: Self.pyrra,
            [Bench.counter(["job": "{{api", "code": "500"], 0...10) { _ in 1 }]
        )
        let common = [("slo", "up"), ("team", "a"), ("job", "{{api")]
        let expected = [
            ["critical", "5m", "1h4m", "2d3h25m42s"], ["critical", "32m", "6h26m", "4d6h51m25s"],
            ["info", "2h9m", "1d1h43m", "15d"], ["warning", "6h26m", "4d6h51m", "30d"],
        ].map {
            Labels(
                common
                    + Array(
                        zip(
                            ["alertname", "pod", "severity", "short", "long", "exhaustion"],
                            ["ErrorBudgetBurn", "a"] + $0
                        )
                    )
            )
        }
        #expect(try await bench.alerts(at: 10) == Set(expected))
        #expect(
            bench.group.rules.dropFirst(2).map { $0.pendingTime / 60_000 } == [2, 16, 64, 193, 11]
        )
        #expect(
            try await bench.alerts(at: 1000) == [
                Labels(common + [("alertname", "SLOMetricAbsent"), ("severity", "critical")])
            ]
        )
    }

    @Test func `one failure of ten requests an hour pages`() async throws {
        var bench = try Bench(
            Bench.counters,
            Bench.requests(0...60, all: { $0 % 6 == 0 ? 1 : 0 }, bad: { $0 == 60 ? 1 : 0 })
        )
        #expect(try await bench.alerts(at: 59) == [])
        #expect(
            try await bench.alerts(at: 60).contains([
                "alertname": "ErrorBudgetBurn", "objective": "o", "severity": "critical",
            ])
        )
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `evaluations that reuse their past give the true counts, also across the end of a month`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let all = (0...1000).map { _ in Double(Int.random(in: 12...500, using: &random)) }
        let bad = (0...1000).map { _ in Double(Int.random(in: 0...3 * Int(seed), using: &random)) }
        let isMonthly = seed.isMultiple(of: 2)
        var bench = try Bench(
            Bench.counters + ", time_zone: Europe/Berlin, period: \(isMonthly ? "month" : "7h")",
            Bench.requests(-800...200, all: { all[$0 + 800] }, bad: { bad[$0 + 800] })
        )
        for minute in stride(from: -60, through: 200, by: 5) where Bool.random(using: &random) {
            _ = try await bench.alerts(at: minute)
            let period = isMonthly ? (minute > 0 ? minute : minute + 800) : 420
            let windows = [("5m", 5), ("1h", 60), ("2h", 120), ("6h", 360)].map {
                ("engram:objective:burn_rate{window='\($0)'}", $1)
            }
            for (query, length) in windows + [("1 - engram:objective:budget_left", period)] {
                let span = minute + 801 - length...minute + 800
                let truth = 1000 * bad[span].reduce(0, +) / all[span].reduce(0, +)
                #expect(
                    abs(try await bench.value(of: query, at: minute) ?? .nan).distance(to: truth)
                        .magnitude < 1e-6,
                    "\(query) at \(minute)"
                )
            }
        }
    }

    @Test(arguments: ["objective", "objective_namespace", "indicator", "window"])
    func `a budget's label is renamed if the objective's series use its name`(
        name: String
    ) async throws {
        let series = ["a", "b"].map { value in
            ObjectiveBench.counter(Labels([("code", "500"), (name, value)]), 0...60) { _ in 1 }
        }
        var bench = try ObjectiveBench("\(ObjectiveBench.counters), by: [\(name)]", series)
        let values = try await bench.alerts(at: 60).map { $0.value(of: "exported_" + name) }
        #expect(values.count == 4 && Set(values) == ["a", "b"])
    }

    @Test func `a renamed label does not collide with another label`() async throws {
        let series = ["window", "exported_window"].map { name in
            ObjectiveBench.counter(Labels([("code", "500"), (name, "a")]), 0...60) { _ in 1 }
        }
        var bench = try ObjectiveBench(
            "\(ObjectiveBench.counters), by: [window, exported_window]",
            series
        )
        let alerts = try await bench.alerts(at: 60)
        for name in ["exported_window", "exported_exported_window"] {
            #expect(alerts.count { $0.value(of: name) == "a" } == 2)
        }
    }
}
