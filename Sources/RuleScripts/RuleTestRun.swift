internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import QueryScripts
package import Ruling

/// Runs the tests of a file.
package struct RuleTestRun {
    /// The longest virtual time of a test: a year.
    private static let maximumTime: Int64 = 365 * 86_400_000
    /// The most evaluations of all groups in a test.
    private static let maximumEvaluationCount: Int64 = 1_000_000

    private let file: RuleTestFile
    private let groups: [RuleGroup]

    /// - Parameter groups: Those of all rule files that the test file names.
    package init(_ file: RuleTestFile, groups: [RuleGroup]) {
        self.file = file
        let order = file.groupOrder ?? []
        self.groups = groups.enumerated().sorted { left, right in
            let places = [left, right].map { order.firstIndex(of: $0.element.name) ?? order.count }
            return (places[0], left.offset) < (places[1], right.offset)
        }.map(\.element)
    }

    /// - Returns: What was different from what the tests expect, one text for each check; and the number of checks.
    package func run() async -> (failures: [String], checkCount: Int) {
        var failures: [String] = []
        var count = 0
        for (index, test) in (file.tests ?? []).enumerated() {
            let name = test.name ?? "test \(index + 1)"
            count += (test.alertChecks?.count ?? 0) + (test.expressionChecks?.count ?? 0)
            do {
                failures += try await run(test).map { "\(name): \($0)" }
            } catch {
                failures.append("\(name): \(error)")
            }
        }
        return (failures, count)
    }

    private func run(_ test: RuleTestFile.Test) async throws -> [String] {
        let interval = max(1, file.evaluationInterval?.milliseconds ?? 60_000)
        let step = test.interval?.milliseconds ?? interval
        let tenant = MemoryTenant(
            try (test.series ?? []).map {
                try SeriesNotation.series($0.series, $0.values, from: 0, step: step)
            }
        )
        var settings = RulingSettings()
        let externalLabels = Self.texts(test.externalLabels)
        settings.externalLabels = { _ in externalLabels }
        settings.externalURL = test.externalURL ?? ""
        let evaluator = GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: settings,
            clock: { 0 }
        )
        var states = groups.map { group in
            var state = GroupState()
            state.adapt(to: group)
            return state
        }
        let times =
            (test.alertChecks ?? []).map(\.time.milliseconds)
            + (test.expressionChecks ?? []).map(\.time.milliseconds)
        let end = times.max() ?? 0
        guard end <= Self.maximumTime, end / interval <= Self.maximumEvaluationCount else {
            return [
                "the last check is at \(DurationText.text(milliseconds: end)), which is too late"
            ]
        }
        var failures: [String] = []
        for slot in stride(from: 0, through: end, by: Int(interval)) {
            for (index, group) in groups.enumerated() {
                _ = try await evaluator.evaluate(group, of: .anonymous, &states[index], at: slot)
                for (rule, state) in zip(group.rules, states[index].rules)
                where !state.lastError.isEmpty {
                    failures.append("\(rule.name) fails: \(state.lastError)")
                }
            }
            guard failures.isEmpty else { return failures }
            // A check between two evaluations sees the state of the earlier one.
            for check in test.alertChecks ?? []
            where (slot..<(slot + interval)).contains(check.time.milliseconds) {
                failures += self.check(check, states)
            }
        }
        for check in test.expressionChecks ?? [] { failures += try await self.check(check, tenant) }
        return failures
    }

    // MARK: Alerts

    private func check(_ check: RuleTestFile.AlertCheck, _ states: [GroupState]) -> [String] {
        let rules = zip(groups, states).flatMap { zip($0.rules, $1.rules) }
            .filter { $0.0.kind == .alerting && $0.0.name == check.name }
        let time = DurationText.text(milliseconds: check.time.milliseconds)
        guard !rules.isEmpty else { return ["there is no alert \(check.name)"] }
        let found = rules.flatMap(\.1.alerts.active).filter { $0.state == .firing }.map { alert in
            Self.text(TextMap(alert.labels), alert.annotations)
        }
        let expected = (check.alerts ?? []).map { alert in
            let labels = TextMap([("alertname", check.name)] + Self.texts(alert.labels).pairs)
            return Self.text(labels, Self.texts(alert.annotations))
        }
        guard found.sorted() != expected.sorted() else { return [] }
        return [Self.difference("alerts of \(check.name) at \(time)", expected, found)]
    }

    private static func texts(_ texts: [String: String]?) -> TextMap {
        TextMap((texts ?? [:]).map { ($0.key, $0.value) })
    }

    private static func text(_ labels: TextMap, _ annotations: TextMap) -> String {
        func list(_ texts: TextMap) -> String {
            texts.pairs.map { "\($0)=\(QuotedText.quote($1))" }.joined(separator: ", ")
        }
        return "{\(list(labels))} {\(list(annotations))}"
    }

    // MARK: Expressions

    private func check(
        _ check: RuleTestFile.ExpressionCheck,
        _ tenant: MemoryTenant
    ) async throws -> [String] {
        let elements = try await tenant.evaluate(
            check.expression,
            of: .anonymous,
            at: check.time.milliseconds
        )
        let found = elements.map { Self.text($0.labels, $0.samples) }
        let expected = try (check.samples ?? []).map { sample in
            let labels = sample.labels.flatMap { $0.isEmpty || $0 == "{}" ? nil : $0 }
            let values = sample.histogram ?? sample.value.map { FloatText.api($0) } ?? "0"
            let series = try SeriesNotation.series(
                labels ?? "x",
                values.replacing("+Inf", with: "Inf"),
                from: 0,
                step: 1
            )
            return Self.text(labels == nil ? .empty : series.labels, series.samples)
        }
        guard found.sorted() != expected.sorted() else { return [] }
        let time = DurationText.text(milliseconds: check.time.milliseconds)
        return [Self.difference("\(check.expression) at \(time)", expected, found)]
    }

    /// Values with 12 digits, so that the order of additions does not matter.
    private static func text(_ labels: Labels, _ samples: SampleColumns) -> String {
        let values =
            samples.values.map { FloatText.rounded($0) } + samples.histograms.values.map(\.text)
        return "\(labels) \(values.joined(separator: " "))"
    }

    private static func difference(
        _ subject: String,
        _ expected: [String],
        _ found: [String]
    ) -> String {
        func list(_ lines: [String]) -> String {
            lines.isEmpty ? " none" : lines.sorted().map { "\n    " + $0 }.joined()
        }
        return "\(subject)\n  expected:\(list(expected))\n  got:\(list(found))"
    }
}

extension FloatText {
    fileprivate static func rounded(_ value: Double) -> String {
        guard value.isFinite, value != 0 else { return general(value) }
        // Cutting the last bits makes neighbouring floats equal.
        let unit = value.ulp * 1024
        return general((value / unit).rounded() * unit)
    }
}
