internal import MetricsModel

extension [LabelMatcher] {
    /// The selector in query syntax: `{job="a"}`.
    package var selectorText: String {
        let selector = VectorSelector(
            name: "",
            matchers: self,
            sourceRange: SourceRange(start: 0, end: 0)
        )
        return Expression.vectorSelector(selector).description
    }
}
