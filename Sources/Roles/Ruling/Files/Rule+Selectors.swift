internal import MetricsModel
internal import PromQL

extension Rule {
    /// The matchers of each selector in the expression; none if the expression is not valid.
    var selectors: [[LabelMatcher]] {
        guard let parsed,
            let plan = try? QueryPlan(
                expression: parsed,
                text: expression,
                parameters: QueryParameters(time: 0)
            )
        else { return [] }
        return plan.selectors.map(\.matchers)
    }

    /// Whether a range query could give other results than the evaluations of the rule, as it does with `@ end()`.
    package var needsInstantQueries: Bool { parsed?.differsFromInstantQuery ?? true }

    /// Whether the expression gives an instant vector or a scalar; every evaluation of any other rule fails.
    package var hasRecordableResult: Bool { [.vector, .scalar].contains(parsed?.valueType) }

    private var parsed: Expression? { try? Parser.parse(expression, features: .all) }
}

extension [LabelMatcher] {
    /// The only metric that a selector can match; nil if it names none.
    var metric: ByteString? {
        first { $0.name == Labels.metricName && $0.operation == .equal }.map {
            ByteString($0.value)
        }
    }
}
