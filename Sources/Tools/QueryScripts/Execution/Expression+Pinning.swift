internal import PromQL

extension Expression {
    /// Whether adding `@` to all selectors would make the result independent of the evaluation time.
    var allowsPinning: Bool {
        switch self {
        case .number, .string, .vectorSelector, .matrixSelector: return true
        case .subquery(let node): return node.expression.allowsPinning
        case .parenthesized(let node): return node.expression.allowsPinning
        case .unary(let node): return node.operand.allowsPinning
        case .binary(let node): return node.left.allowsPinning && node.right.allowsPinning
        case .aggregation(let node):
            return node.expression.allowsPinning && (node.parameter?.allowsPinning ?? true)
        case .call(let node):
            // Allow only a plain selector as the input of `info`. A more complex input could mix different `@` times,
            // and `info` would then read its info series at the evaluation time.
            if node.function == .info {
                guard case .vectorSelector = node.arguments[0] else { return false }
            }
            return !node.function.changesWithTime && node.arguments.allSatisfy(\.allowsPinning)
        }
    }

    /// Returns the expression with `@ time` added to each selector and subquery that has no `@` modifier.
    func pinned(at time: Int64) -> Expression {
        switch self {
        case .number, .string: return self
        case .vectorSelector(var node):
            node.shift.pin(at: time)
            return .vectorSelector(node)
        case .matrixSelector(var node):
            node.selector.shift.pin(at: time)
            return .matrixSelector(node)
        case .subquery(var node):
            // Pin only the subquery, because the selectors inside it are evaluated relative to its steps.
            node.shift.pin(at: time)
            return .subquery(node)
        case .parenthesized(var node):
            node.expression = node.expression.pinned(at: time)
            return .parenthesized(node)
        case .unary(var node):
            node.operand = node.operand.pinned(at: time)
            return .unary(node)
        case .binary(var node):
            node.left = node.left.pinned(at: time)
            node.right = node.right.pinned(at: time)
            return .binary(node)
        case .aggregation(var node):
            node.expression = node.expression.pinned(at: time)
            node.parameter = node.parameter?.pinned(at: time)
            return .aggregation(node)
        case .call(var node):
            node.arguments = node.arguments.map { $0.pinned(at: time) }
            return .call(node)
        }
    }
}

extension TimeShift {
    /// Adds an `@` modifier if there is none.
    ///
    /// If the offset is an arithmetic expression, it is put in parentheses. Without them, printing the query and
    /// parsing it again could change its meaning. For example, `a offset --2m * 2` has an offset of 4 minutes. It would
    /// be printed as `a offset 2m * 2`, which parses as `(a offset 2m) * 2`.
    fileprivate mutating func pin(at time: Int64) {
        if at == nil { at = .timestamp(time) }
        guard case .operation(var operation)? = offsetExpression, operation.left != nil,
            operation.operation != .minimum, operation.operation != .maximum
        else { return }
        operation.isParenthesized = true
        offsetExpression = .operation(operation)
    }
}
