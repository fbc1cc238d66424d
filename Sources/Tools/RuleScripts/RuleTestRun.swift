internal import ClusterInterface
package import MetricsModel
internal import PromQL
internal import QueryScripts
package import Ruling

/// Runs the tests of a file.
package struct RuleTestRun {
    /// A label or an annotation.
    private typealias Field = (key: ByteString, value: String)

    /// The maximum number of evaluation intervals that a test may span.
    private static let maximumEvaluationCount: Int64 = 1_000_000

    private let file: RuleTestFile
    private let groups: [RuleGroup]

    /// - Parameter groups: The groups of all rule files that the test file names.
    package init(_ file: RuleTestFile, groups: [RuleGroup]) {
        self.file = file
        let order = file.groupOrder
        self.groups = groups.enumerated().sorted { left, right in
            let ranks = [left, right].map {
                order.firstIndex(of: ByteString($0.element.name)) ?? order.count
            }
            return (ranks[0], left.offset) < (ranks[1], right.offset)
        }.map(\.element)
    }

    /// The alert names that checks refer to but no alerting rule defines; these alerts can never fire.
    package var unknownAlerts: [ByteString] {
        let known = groups.flatMap(\.rules).filter { $0.kind == .alerting }.map {
            ByteString($0.name)
        }
        return Set(file.tests.flatMap(\.alertChecks).map { ByteString($0.name) }).subtracting(known)
            .sorted()
    }

    /// - Returns: A message for each failure, and the total number of checks.
    package func run() async -> (failures: [String], checkCount: Int) {
        var failures: [String] = []
        var count = 0
        for (index, test) in file.tests.enumerated() {
            let name = test.name ?? "test \(index + 1)"
            count += test.alertChecks.count + test.expressionChecks.count
            do {
                failures += try await run(test).map { "\(name): \($0)" }
            } catch {
                failures.append("\(name): \(error)")
            }
        }
        return (failures, count)
    }

    private func run(_ test: RuleTestFile.Test) async throws -> [String] {
        // As in promtool, an interval of 0 selects the default.
        let interval = file.evaluationInterval.flatMap { $0 > 0 ? $0 : nil } ?? 60_000
        let step = test.interval.flatMap { $0 > 0 ? $0 : nil } ?? interval
        let tenant = MemoryTenant(
            try test.series.map {
                try SeriesNotation.series($0.series, $0.values, from: test.start, step: step)
            },
            subqueryStep: interval
        )
        var settings = RulingSettings()
        let externalLabels = TextMap(test.externalLabels.map { ($0.key.string, $0.value) })
        settings.externalLabels = { _ in externalLabels }
        settings.externalURL = test.externalURL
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
            test.alertChecks.map(\.time)
            + test.expressionChecks.map(\.time)
        let end = times.max() ?? 0
        guard end / interval <= Self.maximumEvaluationCount else {
            return [
                "the last check is at \(DurationText.text(milliseconds: end)), after more than "
                    + "\(Self.maximumEvaluationCount) evaluations; raise evaluation_interval"
            ]
        }
        var failures: [String] = []
        for slot in stride(from: 0, through: end, by: Int(interval)) {
            let failedChecks = failures.count
            for (index, group) in groups.enumerated() {
                _ = try await evaluator.evaluate(
                    group,
                    of: .anonymous,
                    &states[index],
                    at: test.start + slot
                )
                for (rule, state) in zip(group.rules, states[index].rules)
                where !state.lastError.isEmpty {
                    failures.append("\(rule.name) fails: \(state.lastError)")
                }
            }
            guard failures.count == failedChecks else { return failures }
            // A check whose time lies between two evaluations sees the state after the earlier evaluation.
            for check in test.alertChecks
            where (slot..<(slot + interval)).contains(check.time) {
                failures += self.check(check, states)
            }
        }
        for check in test.expressionChecks {
            failures += try await self.check(check, tenant, start: test.start)
        }
        return failures
    }

    // MARK: Alerts

    private func check(_ check: RuleTestFile.AlertCheck, _ states: [GroupState]) -> [String] {
        let rules = zip(groups, states).flatMap { zip($0.rules, $1.rules) }
            .filter { $0.0.kind == .alerting && ByteString($0.0.name) == ByteString(check.name) }
        let time = DurationText.text(milliseconds: check.time)
        let found = rules.flatMap(\.1.alerts.active).filter { $0.state == .firing }.map { alert in
            Self.text(
                alert.labels.pairs.map { (ByteString($0.name), $0.value) },
                alert.annotations.pairs.map { (ByteString($0), $1) }
            )
        }
        let expected = check.alerts.map { alert in
            let labels = alert.labels.merging(["alertname": check.name]) { _, name in name }
            // A label with an empty value is the same as a missing label.
            return Self.text(
                labels.filter { !$0.value.isEmpty }.map { $0 },
                alert.annotations.map { $0 }
            )
        }
        guard Self.areDifferent(expected, found) else { return [] }
        return [Self.difference("alerts of \(check.name) at \(time)", expected, found)]
    }

    private static func text(_ labels: [Field], _ annotations: [Field]) -> String {
        func list(_ texts: [Field]) -> String {
            texts.sorted { $0.key < $1.key }.map { "\($0)=\(QuotedText.quote($1))" }
                .joined(separator: ", ")
        }
        return "{\(list(labels))} {\(list(annotations))}"
    }

    // MARK: Expressions

    private func check(
        _ check: RuleTestFile.ExpressionCheck,
        _ tenant: MemoryTenant,
        start: Int64
    ) async throws -> [String] {
        let elements = try await tenant.evaluate(
            check.expression,
            of: .anonymous,
            at: start + check.time
        )
        let found = elements.map { Self.text($0.labels, $0.samples) }
        let expected = try check.samples.map { sample in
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
        guard Self.areDifferent(expected, found) else { return [] }
        let time = DurationText.text(milliseconds: check.time)
        return [Self.difference("\(check.expression) at \(time)", expected, found)]
    }

    /// Formats a series with floats rounded to about 12 digits, so that the order of additions does not matter.
    private static func text(_ labels: Labels, _ samples: SampleColumns) -> String {
        let values =
            samples.values.map { FloatText.rounded($0) } + samples.histograms.values.map(\.text)
        return "\(labels) \(values.joined(separator: " "))"
    }

    private static func areDifferent(_ expected: [String], _ found: [String]) -> Bool {
        expected.map { ByteString($0) }.sorted() != found.map { ByteString($0) }.sorted()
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
        // Round off the last ten bits, so that nearly equal floats get the same text.
        let unit = value.ulp * 1024
        return general((value / unit).rounded() * unit)
    }
}
