extension Expression {
    /// Whether the result at a step depends on where the query starts or ends.
    ///
    /// Valid only before durations are resolved.
    var dependsOnQueryRange: Bool {
        contains { part in
            switch part {
            case .call(let node): [.start, .end, .range].contains(node.function)
            case .vectorSelector(let node): node.shift.dependsOnQueryRange
            case .matrixSelector(let node):
                node.selector.shift.dependsOnQueryRange || node.rangeExpression?.hasRange == true
            case .subquery(let node):
                node.shift.dependsOnQueryRange || node.rangeExpression?.hasRange == true
                    || node.stepExpression?.hasRange == true
            case .number, .string, .aggregation, .binary, .unary, .parenthesized: false
            }
        }
    }
}

extension TimeShift {
    fileprivate var dependsOnQueryRange: Bool {
        switch at {
        case .start, .end: true
        case .timestamp, nil: offsetExpression?.hasRange == true
        }
    }
}

extension DurationExpression {
    /// Whether it calls `range()`.
    fileprivate var hasRange: Bool {
        guard case .operation(let node) = self else { return false }
        return node.operation == .range || node.left?.hasRange == true
            || node.right?.hasRange == true
    }
}
