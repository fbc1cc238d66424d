/// Marks the selectors for which a fetch may return the number of series in each group instead of the series.
///
/// This pushdown applies only to queries with a single step, and only to `count` and `group`. In other aggregations,
/// the order of the elements can change the last digit of the result or the sign of a zero.
struct CountPushdown {
    private(set) var selectors: [PlannedSelector]
    private let selectorIndex: [SourceRange: Int]
    /// For each planned selector, the number of places in the query that read it.
    private var uses: [Int]

    init(_ expression: Expression, _ planned: SelectorPlanner) {
        selectors = planned.selectors
        selectorIndex = planned.selectorIndex
        uses = Array(repeating: 0, count: selectors.count)
        for index in selectorIndex.values { uses[index] += 1 }
        for index in planned.infoIndex.values { uses[index] += 1 }
        visit(expression)
    }

    private mutating func visit(_ expression: Expression) {
        switch expression {
        // Skip subqueries, because they are evaluated at their own steps, and pushdown works only for a single step.
        case .number, .string, .vectorSelector, .matrixSelector, .subquery: return
        case .call(let node): for argument in node.arguments { visit(argument) }
        case .aggregation(let node):
            mark(node)
            visit(node.expression)
            if let parameter = node.parameter { visit(parameter) }
        case .binary(let node):
            visit(node.left)
            visit(node.right)
        case .unary(let node): visit(node.operand)
        case .parenthesized(let node): visit(node.expression)
        }
    }

    private mutating func mark(_ node: Aggregation) {
        guard node.operation == .count || node.operation == .group, !node.isWithout,
            case .vectorSelector(let selector) = node.expression.withoutParentheses,
            selector.edges == .plain, let index = selectorIndex[selector.sourceRange],
            uses[index] == 1
        else { return }
        selectors[index].countedBy = node.grouping
    }
}
