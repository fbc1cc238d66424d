/// Finds the selectors whose histograms the query uses only for their count and sum.
///
/// As in Prometheus, the evaluation then removes the buckets from these histograms (``HistogramTotals``). This can
/// affect results: two histograms without buckets are equal whenever their counts and sums are equal, even if their
/// bucket bounds differed.
struct CountedSelectors {
    private(set) var positions: Set<SourceRange> = []

    init(_ expression: Expression) {
        visit(expression, isCounted: false)
    }

    /// - Parameter isCounted: Whether an enclosing function needs only the counts and sums of histograms.
    private mutating func visit(_ expression: Expression, isCounted: Bool) {
        switch expression {
        case .number, .string: return
        case .vectorSelector(let node): if isCounted { positions.insert(node.sourceRange) }
        case .matrixSelector(let node): if isCounted { positions.insert(node.sourceRange) }
        // Skip subqueries. A function such as `rate` compares the histograms that a subquery returns to detect counter
        // resets, and that comparison needs the buckets.
        case .subquery: return
        case .parenthesized(let node): visit(node.expression, isCounted: isCounted)
        case .unary(let node): visit(node.operand, isCounted: isCounted)
        case .binary(let node):
            guard !node.operation.isTrim else { return }
            visit(node.left, isCounted: isCounted)
            visit(node.right, isCounted: isCounted)
        case .aggregation(let node):
            visit(node.expression, isCounted: isCounted)
            if let parameter = node.parameter { visit(parameter, isCounted: isCounted) }
        case .call(let node):
            let parts = node.function.definition.histogramParts
            guard parts != .buckets else { return }
            for argument in node.arguments {
                visit(argument, isCounted: isCounted || parts == .totals)
            }
        }
    }
}
