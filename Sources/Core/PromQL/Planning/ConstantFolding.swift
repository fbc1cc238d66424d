/// Replaces arithmetic on number literals by its result, so that it is not repeated at each step.
///
/// The resulting literal gets the source range of the expression that it replaces, excluding enclosing parentheses, so
/// that folding does not change the positions in annotations.
struct ConstantFolding {
    func fold(_ expression: Expression) -> Expression {
        // Each kind of node has its own function, which keeps the stack frames of this recursion small.
        switch expression {
        case .number, .string, .vectorSelector, .matrixSelector: expression
        case .subquery: foldSubquery(expression)
        case .call: foldCall(expression)
        case .aggregation: foldAggregation(expression)
        case .binary: foldBinary(expression)
        case .unary: foldUnary(expression)
        case .parenthesized: foldParentheses(expression)
        }
    }

    private func foldSubquery(_ expression: Expression) -> Expression {
        guard case .subquery(var node) = expression else { return expression }
        node.expression = fold(node.expression)
        return .subquery(node)
    }

    private func foldCall(_ expression: Expression) -> Expression {
        guard case .call(var node) = expression else { return expression }
        for index in node.arguments.indices { node.arguments[index] = fold(node.arguments[index]) }
        return .call(node)
    }

    private func foldAggregation(_ expression: Expression) -> Expression {
        guard case .aggregation(var node) = expression else { return expression }
        node.expression = fold(node.expression)
        if let parameter = node.parameter { node.parameter = fold(parameter) }
        return .aggregation(node)
    }

    private func foldBinary(_ expression: Expression) -> Expression {
        guard case .binary(var node) = expression else { return expression }
        node.left = fold(node.left)
        node.right = fold(node.right)
        // Do not fold trim operators: they are not defined for scalars, and the evaluation has to report that.
        guard case .number(let left) = node.left, case .number(let right) = node.right,
            !node.operation.isTrim
        else { return .binary(node) }
        return number(node.operation.apply(left.value, right.value), at: node.sourceRange)
    }

    private func foldUnary(_ expression: Expression) -> Expression {
        guard case .unary(var node) = expression else { return expression }
        node.operand = fold(node.operand)
        guard case .number(let literal) = node.operand else { return .unary(node) }
        let value = node.isNegation ? literal.value.negated : literal.value
        return number(value, at: node.sourceRange)
    }

    private func foldParentheses(_ expression: Expression) -> Expression {
        guard case .parenthesized(var node) = expression else { return expression }
        node.expression = fold(node.expression)
        guard case .number(let literal) = node.expression else { return .parenthesized(node) }
        return number(literal.value, at: literal.sourceRange)
    }

    private func number(_ value: Double, at position: SourceRange) -> Expression {
        .number(NumberLiteral(value: value, isDuration: false, sourceRange: position))
    }
}
