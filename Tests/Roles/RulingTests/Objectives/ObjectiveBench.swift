import ClusterInterface
import JSONCoding
import MetricsModel
import RuleScripts
import Ruling
import Testing
import Traffic

/// An objective over series in memory; times are minutes since 1 March 2026 began in Berlin.
struct ObjectiveBench {
    typealias Series = (labels: Labels, samples: SampleColumns)

    static let day = 1440
    static let counters = "total: requests, bad: 'requests{code=\"500\"}'"

    let group: RuleGroup
    let tenant: MemoryTenant
    private(set) var state = GroupState()

    init(file: String, _ series: [Series] = []) throws {
        // As in production, the client converts the file to a document, and the server parses that document.
        let stored = try #require(try RuleFile(yaml: file).parts.first?.documents.first).yaml
        let document = try RuleGroupDocument(yaml: stored)
        #expect(document.yaml == stored && RuleGroupDocument.isObjective(stored))
        (group, tenant) = (document.group, MemoryTenant(series))
        state.adapt(to: group)
    }

    init(_ fields: String = counters, target: Double = 99.9, _ series: [Series] = []) throws {
        try self.init(file: "objectives: [{name: o, target: \(target), \(fields)}]", series)
    }

    static func time(_ minute: Int) -> Int64 { 1_772_319_600_000 + 60_000 * Int64(minute) }

    /// Returns a counter that begins at 0, and grows by `events(m)` from minute `m - 1` to minute `m`.
    static func counter(
        _ labels: Labels = [:],
        _ minutes: ClosedRange<Int>,
        every step: Int = 1,
        _ events: (Int) -> Double
    ) -> Series {
        var (samples, sum) = (SampleColumns(), 0.0)
        for minute in minutes {
            if minute > minutes.lowerBound { sum += events(minute) }
            if minute.isMultiple(of: step) {
                samples.append(timestamp: time(minute), value: sum, start: 0)
            }
        }
        return (
            Labels(
                [("__name__", "requests"), ("pod", "a")] + labels.pairs.map { ($0.name, $0.value) }
            ), samples
        )
    }

    static func requests(
        _ minutes: ClosedRange<Int>,
        every step: Int = 1,
        all: (Int) -> Double = { _ in 1000 },
        bad: (Int) -> Double
    ) -> [Series] {
        [
            counter(["code": "200"], minutes, every: step) { all($0) - bad($0) },
            counter(["code": "500"], minutes, every: step, bad),
        ]
    }

    func rows(at minute: Int, month: String? = nil, isDetailed: Bool = false) async throws -> [JSON]
    {
        var report = ObjectiveReport(at: Self.time(minute))
        (report.month, report.detailed) = (
            month.flatMap(MonthCalendar.month), isDetailed ? "" : nil
        )
        return try await report.rows(of: [("", try #require(group.objective))], from: tenant)
            .elements
    }

    /// Evaluates the group, and returns the labels of its pending and firing alerts.
    mutating func alerts(at minute: Int) async throws -> Set<Labels> {
        let evaluator = GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: RulingSettings(),
            clock: { 0 }
        )
        var options = EvaluationOptions()
        options.namespace = "slos"
        _ = try await evaluator.evaluate(
            group,
            of: .anonymous,
            &state,
            at: Self.time(minute),
            options: options
        )
        #expect(state.rules.map(\.lastError).joined() == "")
        // The ruler computes an objective's alerts without evaluating the expressions of its alerting rules. Each
        // expression must still return one series for each active alert of its rule.
        for (rule, own) in zip(group.rules, state.rules) where rule.kind == .alerting {
            let plain = try await tenant.evaluate(
                rule.expression,
                of: .anonymous,
                at: Self.time(minute)
            )
            #expect(plain.count == own.alerts.active.count, "\(rule.expression) at \(minute)")
        }
        return Set(state.rules.flatMap(\.alerts.active).map(\.labels))
    }

    func value(of query: String, at minute: Int) async throws -> Double? {
        try await tenant.evaluate(query, of: .anonymous, at: Self.time(minute)).first?.samples
            .values.first
    }
}

extension JSON {
    /// Returns the fraction in the field `name` as a percentage, rounded to two decimals.
    func percent(_ name: String = "left") -> Double? {
        self[name]?.number.map { ($0 * 10_000).rounded() / 100 }
    }

    var counts: [Double?] { ["events", "bad", "uncertain"].map { self[$0]?.number } }

    var warnings: String {
        self["warnings"]?.strings?.joined(separator: " ") ?? "no list of warnings"
    }
}
