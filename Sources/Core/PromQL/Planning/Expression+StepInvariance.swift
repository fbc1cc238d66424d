extension Expression {
    /// Whether the result is the same at every step, as it is for constants and for selectors with `@`.
    var isStepInvariant: Bool {
        switch self {
        case .number, .string: true
        case .vectorSelector(let node): node.shift.at != nil
        case .matrixSelector(let node): node.selector.shift.at != nil
        // A subquery is step-invariant only if it has its own `@`. Without one, the number of inner steps can change
        // from one outer step to the next.
        case .subquery(let node): node.shift.at != nil
        case .parenthesized(let node): node.expression.isStepInvariant
        case .unary(let node): node.operand.isStepInvariant
        case .binary(let node): node.left.isStepInvariant && node.right.isStepInvariant
        case .aggregation(let node):
            node.expression.isStepInvariant && (node.parameter?.isStepInvariant ?? true)
        case .call(let node): node.isStepInvariant
        }
    }

    /// The expression without the parentheses around it.
    package var withoutParentheses: Expression {
        var expression = self
        while case .parenthesized(let node) = expression { expression = node.expression }
        return expression
    }
}

extension Call {
    fileprivate var isStepInvariant: Bool {
        guard arguments.allSatisfy(\.isStepInvariant) else { return false }
        // `info` is step-invariant only if the selectors in its first argument all read the same time. Otherwise it
        // reads the info series at the time of each step.
        if function == .info { return arguments[0].sharedShift() != nil }
        // `timestamp` of a plain selector with `@` is step-invariant, because it returns sample times. For a `smoothed`
        // or `anchored` selector it returns step times.
        if function == .timestamp,
            case .vectorSelector(let selector) = arguments[0].withoutParentheses
        {
            return selector.edges == .plain
        }
        return !function.changesWithTime
    }
}
