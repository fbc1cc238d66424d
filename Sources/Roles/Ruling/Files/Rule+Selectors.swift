internal import MetricsModel
internal import PromQL

extension Rule {
    /// The matchers of each selector in the expression; none if the expression is not valid.
    ///
    /// Each call parses the expression and compiles its regular expressions.
    var selectors: [[LabelMatcher]] { Self.selectors(of: parsed) }

    /// Whether the rule must be evaluated with instant queries, because a range query could give different results.
    ///
    /// That is the case for an expression with `@ end()`, for example.
    package var needsInstantQueries: Bool { parsed?.differsFromInstantQuery ?? true }

    /// Whether the expression gives an instant vector or a scalar; a rule with another result type fails at every
    /// evaluation.
    package var hasRecordableResult: Bool { [.vector, .scalar].contains(parsed?.valueType) }

    private var parsed: Expression? { Self.parse(expression) }

    static func parse(_ text: String) -> Expression? { try? Parser.parse(text, features: .all) }

    static func selectors(of expression: Expression?) -> [[LabelMatcher]] {
        guard let expression,
            let plan = try? QueryPlan(expression: expression, parameters: QueryParameters(time: 0))
        else { return [] }
        return plan.selectors.map(\.matchers)
    }
}

extension [LabelMatcher] {
    /// The metric name that a selector requires; nil if the selector does not name exactly one metric.
    var metric: ByteString? {
        first { $0.name == Labels.metricName && $0.operation == .equal }.map {
            ByteString($0.value)
        }
    }
}
