internal import PromQL

extension Expression {
    /// The expression with each of its direct operands replaced; the parameter of an aggregation is left unchanged.
    func mapOperands(_ replace: (Expression) throws -> Expression) rethrows -> Expression {
        switch self {
        case .number, .string, .vectorSelector, .matrixSelector: return self
        case .parenthesized(var node):
            node.expression = try replace(node.expression)
            return .parenthesized(node)
        case .unary(var node):
            node.operand = try replace(node.operand)
            return .unary(node)
        case .subquery(var node):
            node.expression = try replace(node.expression)
            return .subquery(node)
        case .aggregation(var node):
            node.expression = try replace(node.expression)
            return .aggregation(node)
        case .call(var node):
            node.arguments = try node.arguments.map(replace)
            return .call(node)
        case .binary(var node):
            (node.left, node.right) = (try replace(node.left), try replace(node.right))
            return .binary(node)
        }
    }
}
