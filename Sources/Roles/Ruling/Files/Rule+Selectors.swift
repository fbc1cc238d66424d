internal import MetricsModel
internal import PromQL

extension Rule {
    /// The matchers of each selector in the expression; none if the expression is not valid.
    var selectors: [[LabelMatcher]] {
        guard let parsed = try? Parser.parse(expression, features: .all),
            let plan = try? QueryPlan(
                expression: parsed,
                text: expression,
                parameters: QueryParameters(time: 0)
            )
        else { return [] }
        return plan.selectors.map(\.matchers)
    }
}

extension [LabelMatcher] {
    /// The only metric that a selector can match; nil if it names none.
    var metric: ByteString? {
        first { $0.name == Labels.metricName && $0.operation == .equal }.map {
            ByteString($0.value)
        }
    }
}
