internal import MetricsModel

/// The info series, labels and time range that a call of `info` needs.
struct InfoRequest {
    /// The labels by which info series are joined to elements.
    static let identifyingLabels = ["instance", "job"]

    /// The matchers on the metric name, which select the info metrics.
    let nameMatchers: [LabelMatcher]
    /// The matchers on all other labels.
    let dataMatchers: [LabelMatcher]
    /// The `@` and `offset` that all elements of the first argument share.
    ///
    /// If they share none, the info series are read at the time of each step.
    let shift: TimeShift

    init(_ call: Call) throws(EvaluationError) {
        var names: [LabelMatcher] = []
        var data: [LabelMatcher] = []
        if call.arguments.count > 1 {
            guard case .vectorSelector(let selector) = call.arguments[1].withoutParentheses,
                selector.name.isEmpty
            else { throw .invalidQuery(message: "expected label selectors only") }
            for matcher in selector.matchers {
                if matcher.name == Labels.metricName {
                    names.append(matcher)
                } else {
                    data.append(matcher)
                }
            }
        }
        if names.isEmpty { names = [LabelMatcher(name: Labels.metricName, equals: "target_info")] }
        nameMatchers = names
        dataMatchers = data
        shift = call.arguments[0].sharedShift() ?? TimeShift()
    }

    /// The matchers with which info series are fetched.
    ///
    /// These matchers test only the metric name, because `info` also needs the info series that lack the requested
    /// labels. If none of `nameMatchers` uses `=` or `=~`, an extra matcher requires the metric name to end in `_info`.
    var fetchedMatchers: [LabelMatcher] {
        guard !nameMatchers.contains(where: Self.isPositive),
            let suffix = try? LabelMatcher(
                name: Labels.metricName,
                operation: .matches,
                value: ".+_info"
            )
        else { return nameMatchers }
        return nameMatchers + [suffix]
    }

    /// The labels to copy from the info series to the elements; nil means all labels.
    var includedLabels: LabelNameSet? {
        dataMatchers.isEmpty ? nil : LabelNameSet(dataMatchers.map(\.name))
    }

    static func isPositive(_ matcher: LabelMatcher) -> Bool {
        matcher.operation == .equal || matcher.operation == .matches
    }
}
