import ClusterInterface
import Foundation
import MetricsModel
import RuleScripts
import Scheduling
import Synchronization
import TestSupport
import Testing

@testable import AlertSending
@testable import Ruling

/// Tests the limits on the resources that all alerts of a rule, and all rules of a group, may use together.
@Suite(.timeLimit(.minutes(5))) struct RuleLimitTests {
    private static let tooLarge = "labels and annotations are too large"

    /// A tenant with series named `m`, which counts how often rules call the `check` closure of `compute`.
    private final class Tenant: ExpressionEvaluator {
        let memory: MemoryTenant
        let checks = Atomic(0)

        init(_ labels: [Labels], value: Double = 1) {
            memory = MemoryTenant(
                labels.map { ($0, SampleColumns(timestamps: [0], values: [value])) }
            )
        }

        convenience init(seriesCount: Int) {
            self.init((0..<seriesCount).map { ["__name__": "m", "n": "\($0)"] })
        }

        func evaluate(
            _ expression: String,
            of tenant: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            try await memory.evaluate(expression, of: tenant, at: time)
        }

        func compute<Value: Sendable>(
            for tenant: TenantID,
            _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
        ) async throws -> Value {
            try work { checks.add(1, ordering: .relaxed) }
        }

        @discardableResult
        func evaluate(
            _ rules: [Rule],
            _ state: inout GroupState,
            at time: Int64 = 0,
            memory claim: MemoryClaim? = nil
        ) async throws -> [AlertNotification] {
            let group = RuleGroup(name: "g", rules: rules)
            state.adapt(to: group)
            var options = EvaluationOptions()
            options.memory = claim
            return try await GroupEvaluator(
                evaluator: self,
                writer: memory,
                settings: RulingSettings(),
                clock: { 0 }
            ).evaluate(group, of: .anonymous, &state, at: time, options: options)
        }

        /// The errors of a first evaluation.
        func errors(_ rules: Rule...) async throws -> [String] {
            var state = GroupState()
            try await evaluate(rules, &state)
            return state.rules.map(\.lastError)
        }
    }

    private func alert(
        name: String = "A",
        label: String = "x",
        _ annotation: String
    ) throws -> Rule {
        Rule(
            kind: .alerting,
            name: name,
            expression: "m",
            labels: [Rule.Field(name: "l", text: label, template: try Template(label))],
            annotations: [
                Rule.Field(name: "a", text: annotation, template: try Template(annotation))
            ]
        )
    }

    @Test(arguments: [
        ("vector(1)", false, []), ("{job='a'}", true, []), ("{__name__=~'a|b'} + c", true, ["c"]),
        ("rate(a[5m]) / max_over_time(b{c=~'d.*'}[1h:]) or a", true, ["a", "b"]),
    ])
    func `a rule knows its metrics from the time when it is read`(
        expression: String,
        hasSelectors: Bool,
        metrics: [ByteString]
    ) throws {
        let yaml = "name: g\nrules:\n- record: r\n  expr: \"\(expression)\""
        let read = try RuleGroupDocument(yaml: yaml).group.rules[0]
        for rule in [read, Rule(kind: .recording, name: "r", expression: expression)] {
            #expect(rule.hasSelectors == hasSelectors && rule.selectedMetrics == Set(metrics))
        }
    }

    @Test func `large texts are summed over the alerts of a rule`() async throws {
        let rule = try alert(TemplateLimitTests.large + "{{ $x }}")
        #expect(try await Tenant(seriesCount: 10).errors(rule) == [""])
        #expect(try await Tenant(seriesCount: 3000).errors(rule)[0].hasPrefix(Self.tooLarge))
    }

    @Test(arguments: [true, false])
    func `alerts and recorded series are charged to their tenant, up to its share`(
        isAlert: Bool
    ) async throws {
        let rules = [isAlert ? try alert("x") : Rule(kind: .recording, name: "r", expression: "m")]
        let ledger = MemoryLedger()
        ledger.setLimit(30_000, for: .rules)
        let claim = ledger.claim(of: .anonymous, for: .rules)
        var state = GroupState()
        try await Tenant(seriesCount: 10).evaluate(rules, &state, memory: claim)
        let size = ledger.size(of: .rules)
        #expect(state.rules[0].lastError == "" && size > 10 * 64)

        try await Tenant(seriesCount: 1000).evaluate(rules, &state, at: 1, memory: claim)
        #expect(state.rules[0].lastError.contains("30000 bytes for"))
        #expect(ledger.size(of: .rules) == size && ledger.peak(of: .rules) <= 30_000)
    }

    @Test(arguments: [(1, true), (2000, false)])
    func `the name of a recording rule is charged for each series before it is added`(
        size: Int,
        fits: Bool
    ) async throws {
        let name = String(repeating: "r", count: size)
        let ledger = MemoryLedger()
        ledger.setLimit(30_000, for: .rules)
        var state = GroupState()
        try await Tenant(seriesCount: 20).evaluate(
            [Rule(kind: .recording, name: name, expression: "m")],
            &state,
            memory: ledger.claim(of: .anonymous, for: .rules)
        )
        #expect(state.rules[0].lastError.contains("30000 bytes for") != fits)
        #expect(state.rules[0].written.count == (fits ? 20 : 0))
    }

    @Test func `large texts are summed over a group, and ordinary rules go on`() async throws {
        let large = TemplateLimitTests.large + "{{ $x }}"
        let errors = try await Tenant(seriesCount: 10)
            .errors(
                alert(name: "A", large),
                alert(name: "B", large),
                alert(name: "C", "{{ $value }}")
            )
        #expect(errors[0] == "" && errors[1].hasPrefix(Self.tooLarge) && errors[2] == "")
    }

    @Test func `alerts that have ended count while they are remembered`() async throws {
        let tenant = Tenant(seriesCount: 5)
        let rules = [try alert(label: "{{ now }}", TemplateLimitTests.large + "{{ $x }}")]
        var state = GroupState()
        for time in 0..<4 as Range<Int64> { try await tenant.evaluate(rules, &state, at: time) }
        #expect(state.rules[0].lastError.hasPrefix(Self.tooLarge))
        #expect(state.rules[0].alerts.alerts.count == 15)
    }

    @Test func `large labels of a recording rule are summed over its series`() async throws {
        let label = Rule.Field(name: "l", text: String(repeating: "x", count: 1 << 20))
        var rule = Rule(kind: .recording, name: "r", expression: "m", labels: [label])
        #expect(try await Tenant(seriesCount: 20).errors(rule)[0].hasPrefix(Self.tooLarge))
        rule.labels = (0...1000).map { Rule.Field(name: "l\($0)", text: "x") }
        #expect(
            try await Tenant(seriesCount: 1).errors(rule) == ["the rule has more than 1000 labels"]
        )
    }

    @Test(.enabled(if: Effort.isThorough, "needs large data; set ENGRAM_TEST_THOROUGH=1"))
    func `steps are summed over the alerts of a rule`() async throws {
        let errors = try await Tenant(seriesCount: 300).errors(alert("{{ range 100000 }}{{ end }}"))
        #expect(errors[0].hasSuffix("together need more than 20000000 steps"))
    }

    @Test func `processed bytes are summed over the alerts of a rule`() async throws {
        let reading = TemplateLimitTests.large + "{{ range 99 }}{{ $y := eq $x $x }}{{ end }}"
        let errors = try await Tenant(seriesCount: 300).errors(alert(reading))
        #expect(errors[0].hasSuffix("together process more than 536870912 bytes"))
    }

    @Test func `results of queries are summed over a rule`() async throws {
        let value = String(repeating: "x", count: 1 << 20)
        let tenant = Tenant([["__name__": "m", "n": value]])
        let rule = try alert("{{ range 99 }}{{ printf `m + %d` . | query | len }}{{ end }}")
        #expect(
            try await tenant.errors(rule)[0].hasSuffix("together query more than 67108864 bytes")
        )
    }

    @Test func `templates run in turns of their tenant, and give way within an expansion`()
        async throws
    {
        let tenant = Tenant(seriesCount: 1)
        #expect(try await tenant.errors(alert("{{ range 10000 }}{{ end }}")) == [""])
        #expect(tenant.checks.load(ordering: .relaxed) > 100)
    }

    @Test func `a very long expression is not repeated in the link of each alert`() async throws {
        let expression = "m{n!=\"\(String(repeating: "x", count: 20_000))\"}"
        var state = GroupState()
        let sent = try await Tenant(seriesCount: 1)
            .evaluate([Rule(kind: .alerting, name: "A", expression: expression)], &state)
        #expect(sent.map(\.generatorURL) == ["/graph?g0.expr=&g0.tab=1"])
    }

    @Test(arguments: [1e17, -9e15])
    func `a start of an alert that is no time is ignored`(seconds: Double) async throws {
        let earlier: Labels = ["__name__": "ALERTS_FOR_STATE", "alertname": "A"]
        let rule = Rule(kind: .alerting, name: "A", expression: "vector(1)", pendingTime: 1000)
        var state = GroupState()
        try await Tenant([earlier], value: seconds).evaluate([rule], &state, at: 5000)
        #expect(state.rules[0].alerts.active.map(\.activeAt) == [5000])
    }

    @Test func `label names that only look alike stay apart, also in a stored state`() async throws
    {
        let (composed, decomposed) = ("caf\u{E9}", "cafe\u{301}")
        let tenant = Tenant([["__name__": "m", composed: "1", decomposed: "2"]])
        let text = "{{ $labels.\(composed) }}{{ (query `m` | first).Labels.\(decomposed) }}"
        var state = GroupState()
        let rules = [try alert(text), Rule(kind: .recording, name: "r", expression: "m")]
        let sent = try await tenant.evaluate(rules, &state)
        #expect(
            sent.map(\.labels) == [["alertname": "A", "l": "x", composed: "1", decomposed: "2"]]
        )
        #expect(sent.map(\.annotations) == [["a": "12"]])
        #expect(state.rules[1].written == [["__name__": "r", composed: "1", decomposed: "2"]])
        #expect(
            try JSONDecoder().decode(GroupState.self, from: JSONEncoder().encode(state)) == state
        )
    }

    @Test func `other labels are stored as an object, which every release reads`() throws {
        let text = String(decoding: try JSONEncoder().encode(["a": "b"] as Labels), as: UTF8.self)
        #expect(text == #"{"a":"b"}"#)
    }

    @Test func `alerts whose values only look alike are all sent`() async throws {
        let tenant = Tenant(["caf\u{E9}", "cafe\u{301}"].map { ["__name__": "m", "n": $0] })
        var state = GroupState()
        let sent = try await tenant.evaluate([try alert("")], &state)
        // Delivery queues identify alerts by these labels, so the labels must differ.
        #expect(Set(sent.map(\.labels)).count == 2)
    }
}
