extension Expression {
    /// Whether the result at a step depends on where the query starts or ends.
    ///
    /// Valid only before durations are resolved.
    var dependsOnQueryRange: Bool {
        uses([.start, .end, .range], .range)
            || contains { [.start, .end].contains($0.timing.shift?.at) }
    }

    /// Whether the result at a step of a range query may differ from that of an instant query at the same time.
    ///
    /// Valid only before durations are resolved.
    package var differsFromInstantQuery: Bool { dependsOnQueryRange || uses([.step], .step) }

    /// Whether the expression calls one of the `functions`, or has a duration expression with the `operation`.
    private func uses(_ functions: [Function], _ operation: DurationOperation.Operator) -> Bool {
        contains { part in
            if case .call(let node) = part { return functions.contains(node.function) }
            let (shift, durations) = part.timing
            return (durations + [shift?.offsetExpression]).contains { $0?.uses(operation) == true }
        }
    }

    /// The modifiers `offset` and `@` of this node, and the expressions for its range and its step.
    private var timing: (shift: TimeShift?, durations: [DurationExpression?]) {
        switch self {
        case .vectorSelector(let node): (node.shift, [])
        case .matrixSelector(let node): (node.selector.shift, [node.rangeExpression])
        case .subquery(let node): (node.shift, [node.rangeExpression, node.stepExpression])
        case .call, .number, .string, .aggregation, .binary, .unary, .parenthesized: (nil, [])
        }
    }
}

extension DurationExpression {
    fileprivate func uses(_ operation: DurationOperation.Operator) -> Bool {
        guard case .operation(let node) = self else { return false }
        return node.operation == operation || node.left?.uses(operation) == true
            || node.right?.uses(operation) == true
    }
}
