public import MetricsModel

extension Expression {
    /// The matchers of all selectors in the expression, in the order of the text.
    public var selectors: [[LabelMatcher]] {
        switch self {
        case .number, .string: []
        case .vectorSelector(let node): [node.matchers]
        case .matrixSelector(let node): [node.selector.matchers]
        case .subquery(let node): node.expression.selectors
        case .call(let node): node.arguments.flatMap(\.selectors)
        case .aggregation(let node):
            (node.parameter?.selectors ?? []) + node.expression.selectors
        case .binary(let node): node.left.selectors + node.right.selectors
        case .unary(let node): node.operand.selectors
        case .parenthesized(let node): node.expression.selectors
        }
    }

    /// Whether the expression contains a subquery.
    public var hasSubquery: Bool {
        contains { if case .subquery = $0 { true } else { false } }
    }

    /// Whether the expression or a part of it passes a test.
    package func contains(_ test: (Expression) -> Bool) -> Bool {
        if test(self) { return true }
        return switch self {
        case .number, .string, .vectorSelector, .matrixSelector: false
        case .subquery(let node): node.expression.contains(test)
        case .call(let node): node.arguments.contains { $0.contains(test) }
        case .aggregation(let node):
            node.expression.contains(test) || node.parameter?.contains(test) == true
        case .binary(let node): node.left.contains(test) || node.right.contains(test)
        case .unary(let node): node.operand.contains(test)
        case .parenthesized(let node): node.expression.contains(test)
        }
    }
}
