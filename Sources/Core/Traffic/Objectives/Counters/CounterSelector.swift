internal import MetricsModel
internal import PromQL

/// Selects counters, or the observations of histograms up to a bound.
struct CounterSelector: Sendable {
    /// The matchers, without the `le` matcher that gave the bound.
    let matchers: [LabelMatcher]
    /// The upper bound of the selected histogram observations; nil if the selector is for counters.
    let bound: Double?
    /// The matchers, plus a matcher on `le`.
    ///
    /// The added matcher accepts the classic bucket at exactly ``bound``, and also any series that has no `le` label.
    let exactMatchers: [LabelMatcher]

    init(_ matchers: [LabelMatcher], bound: Double?) throws {
        (self.matchers, self.bound) = (matchers, bound)
        guard let text = bound.map(FloatText.api) else {
            exactMatchers = matchers
            return
        }
        // The pattern also accepts `250.0` for `250`, because Prometheus 3 writes bounds that way. It accepts an empty
        // value, because native histograms have no `le` label.
        let pattern = "|\(text)|\(text).0".replacing(".", with: #"\."#).replacing("+", with: #"\+"#)
        exactMatchers =
            matchers + [try LabelMatcher(name: "le", operation: .matches, value: pattern)]
    }

    /// Creates a selector whose ``bound`` is the value of the matcher `le="…"`, if `matchers` has one.
    init(_ matchers: [LabelMatcher]) throws {
        let bound = matchers.first { $0.name == "le" && $0.operation == .equal }.flatMap {
            Double($0.value)
        }.flatMap { $0 >= 0 ? $0 : nil }
        try self.init(matchers.filter { bound == nil || $0.name != "le" }, bound: bound)
    }

    /// The selector as text, which does not depend on the order of its matchers.
    var text: String {
        matchers.map { [$0].selectorText }.sorted().joined() + (bound.map(FloatText.api) ?? "")
    }
}
