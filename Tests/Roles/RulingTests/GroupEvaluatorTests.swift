import ClusterInterface
import MetricsModel
import QueryScripts
import RuleScripts
import Ruling
import Testing

@Suite struct GroupEvaluatorTests {
    private static let minute: Int64 = 60_000

    /// A ruler over `up{job="api"}`, which has a point each minute.
    private struct Bench {
        let tenant: MemoryTenant
        var group: RuleGroup
        var state = GroupState()

        init(up points: String, _ rules: String) throws {
            tenant = MemoryTenant([
                try SeriesNotation.series("up{job=\"api\"}", points, from: 0, step: minute)
            ])
            group = try #require(
                try RuleFile(yaml: "groups:\n- name: g\n  rules:\n" + rules).groups.first
            )
        }

        /// Evaluates at a number of minutes.
        mutating func evaluate(
            _ time: Int64,
            isMadeUp: Bool = false,
            limits: TenantLimits = TenantLimits()
        ) async throws -> [AlertNotification] {
            state.adapt(to: group)
            return try await GroupEvaluator(
                evaluator: tenant,
                writer: tenant,
                settings: RulingSettings(),
                limits: LimitsTable(defaults: limits),
                clock: { 0 }
            ).evaluate(group, of: .anonymous, &state, at: time * minute, isMadeUp: isMadeUp)
        }

        func values(_ expression: String, at time: Int64) async throws -> [Double] {
            try await tenant.evaluate(expression, of: .anonymous, at: time * minute)
                .flatMap(\.samples.values)
        }
    }

    private static let down = """
          - alert: Down
            expr: up == 0
            for: 2m

        """

    @Test func `an alert is pending, fires, and is resolved`() async throws {
        var bench = try Bench(up: "1 0 0 0 1", Self.down)
        #expect(try await bench.evaluate(0).isEmpty)
        #expect(try await bench.evaluate(1).isEmpty)
        #expect(bench.state.rules[0].alerts.active.map(\.state) == [.pending])
        #expect(try await bench.values("ALERTS{alertstate='pending'}", at: 1) == [1])
        #expect(try await bench.evaluate(2).isEmpty)
        let fired = try await bench.evaluate(3)
        #expect(fired.map(\.labels) == [["alertname": "Down", "job": "api"]])
        #expect(fired.map(\.startsAt) == [3 * Self.minute])
        #expect(fired.map(\.endsAt) == [7 * Self.minute])
        #expect(try await bench.values("ALERTS", at: 3) == [1])
        #expect(try await bench.values("ALERTS_FOR_STATE", at: 3) == [60])
        let resolved = try await bench.evaluate(4)
        #expect(resolved.map(\.endsAt) == [4 * Self.minute])
        #expect(try await bench.values("ALERTS", at: 4) == [])
    }

    @Test func `an alert goes on in another group, and after Prometheus`() async throws {
        var bench = try Bench(up: "0x9", Self.down)
        for time in 0...1 as ClosedRange<Int64> { _ = try await bench.evaluate(time) }
        // The state of a renamed group begins anew.
        bench.state = GroupState()
        #expect(try await bench.evaluate(2).map(\.startsAt) == [2 * Self.minute])
        #expect(bench.state.rules[0].alerts.active.map(\.activeAt) == [0])
    }

    /// As if the sender was away for some minutes, and then sent everything that it had kept.
    @Test func `an alert goes on while no data comes, and recordings get no gap`() async throws {
        let rules = Self.down + "  - {record: a, expr: up + 1}\n"
        var bench = try Bench(up: "0x3", rules)
        for time in 0...20 as ClosedRange<Int64> {
            let sent = try await bench.evaluate(time)
            #expect(sent.allSatisfy { !$0.isResolved && $0.startsAt == 2 * Self.minute })
        }
        #expect(try await bench.values("ALERTS", at: 20) == [1])
        #expect(try await bench.values("count_over_time(a[1h])", at: 20) == [8])
        for time in 4...21 as ClosedRange<Int64> {
            let sample = SampleColumns(timestamps: [time * Self.minute], values: [Double(time)])
            let series = SampledSeries(labels: ["__name__": "up", "job": "api"], samples: sample)
            _ = try await bench.tenant.write([series], of: .anonymous)
        }
        #expect(try await bench.evaluate(21).map(\.isResolved) == [true])
        #expect(try await bench.values("count_over_time(a[1h])", at: 21) == [22])
        #expect(try await bench.values("a", at: 15) == [16])
    }

    @Test func `an alert without data is resolved after an hour`() async throws {
        var bench = try Bench(up: "0x3", Self.down)
        for time in 0...68 as ClosedRange<Int64> { _ = try await bench.evaluate(time) }
        #expect(bench.state.rules[0].alerts.active.isEmpty)
        // Nothing is found from the eighth minute on.
        #expect(bench.state.rules[0].alerts.alerts.map(\.resolvedAt) == [68 * Self.minute])
    }

    @Test func `alerts of evaluations that are made up for are sent with the last one`()
        async throws
    {
        var bench = try Bench(up: "0 0 0 1 1", Self.down)
        for time in 0...3 as ClosedRange<Int64> {
            #expect(try await bench.evaluate(time, isMadeUp: true).isEmpty)
        }
        let sent = try await bench.evaluate(4)
        #expect(sent.map(\.startsAt) == [2 * Self.minute])
        #expect(sent.map(\.endsAt) == [3 * Self.minute])
    }

    @Test func `a rule sees the results of those before, and ended series are marked`() async throws
    {
        var bench = try Bench(
            up: "1 1 stale",
            """
              - {record: "a:up", expr: up, labels: {job: "", x: y}}
              - {record: "b:up", expr: "a:up * 2"}

            """
        )
        _ = try await bench.evaluate(0)
        #expect(try await bench.values("{x='y'}", at: 0) == [1, 2])
        _ = try await bench.evaluate(2)
        #expect(try await bench.values("{x='y'}", at: 2) == [])
        _ = try await bench.evaluate(1)
        #expect(bench.state.rules.map(\.health) == [.failed, .failed])
        #expect(bench.state.rules[0].lastError == "out of order sample")
    }

    @Test func `series of a removed rule end with the next evaluation`() async throws {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up}\n  - {record: b, expr: up}\n")
        _ = try await bench.evaluate(0)
        bench.group.rules.removeFirst()
        _ = try await bench.evaluate(1)
        #expect(try await bench.values("a", at: 1) == [])
        #expect(try await bench.values("b", at: 1) == [1])
    }

    @Test func `the limit of the tenant holds if the group has none or a greater one`() async throws
    {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up or vector(1)}\n")
        var limits = TenantLimits()
        limits.maxRuleEvaluationResults = 1
        for (limit, error) in [
            (0, "exceeded limit of 1 with 2 series"), (5, "exceeded limit of 1 with 2 series"),
        ] {
            bench.group.limit = limit
            _ = try await bench.evaluate(1, limits: limits)
            #expect(bench.state.rules[0].lastError == error)
        }
        limits.maxRuleEvaluationResults = 2
        _ = try await bench.evaluate(1, limits: limits)
        #expect(bench.state.rules[0].lastError == "")
    }

    @Test func `only with the right to do so a rule reads other tenants`() async throws {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up}\n")
        bench.group.sourceTenants = [.anonymous]
        _ = try await bench.evaluate(1)
        #expect(bench.state.rules[0].lastError.contains("limits.ruleFederation"))
        var limits = TenantLimits()
        limits.allowsRuleFederation = true
        _ = try await bench.evaluate(2, limits: limits)
        #expect(bench.state.rules[0].health == .good)
    }

    @Test func `too many alerts are an error that keeps those before`() async throws {
        var bench = try Bench(up: "0x9", "  - {alert: A, expr: up == 0}\n")
        bench.group.limit = 1
        #expect(try await bench.evaluate(0).count == 1)
        bench.group.rules[0].expression = "label_replace(up, 'n', '1', 'x', '') or up"
        #expect(try await bench.evaluate(2).isEmpty)
        #expect(bench.state.rules[0].lastError == "exceeded limit of 1 with 2 alerts")
        #expect(bench.state.rules[0].alerts.active.count == 1)
    }
}

/// What is said about rules that have nothing to compute.
@Suite struct MissingSeriesTests {
    @Test func `a rule without any series for a day says so once`() async throws {
        let rules = """
            groups:
            - name: g
              rules:
              - {alert: Misspelled, expr: upp == 0}
              - {alert: Healthy, expr: up == 0}
              - {alert: Constant, expr: vector(1) > 1}
              - {alert: Absent, expr: absent(upp)}
            """
        let group = try #require(try RuleFile(yaml: rules).groups.first)
        let hour: Int64 = 3_600_000
        let tenant = MemoryTenant([
            try SeriesNotation.series("up{job=\"api\"}", "1x30", from: 0, step: hour)
        ])
        var state = GroupState()
        state.adapt(to: group)
        var reports: [[String]] = []
        for time in 0...26 as ClosedRange<Int64> {
            _ = try await GroupEvaluator(
                evaluator: tenant,
                writer: tenant,
                settings: RulingSettings(),
                clock: { 0 }
            ).evaluate(group, of: .anonymous, &state, at: time * hour)
            reports.append(state.takeRulesWithoutSeries())
        }
        #expect(reports[24] == ["Misspelled"])
        #expect(reports.joined().count == 1)
        #expect(state.rules.map(\.noSeriesSince) == [0, nil, nil, nil])
        #expect(state.rules[0].health == .good)
    }
}
