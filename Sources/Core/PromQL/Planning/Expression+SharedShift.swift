extension Expression {
    /// The time shift (`offset` and `@`) that applies to all elements of the result.
    ///
    /// Selectors inside scalar operands are ignored, because no element gets its labels from those selectors.
    ///
    /// - Parameter outer: The combined shift of the subqueries around the expression.
    /// - Returns: nil if the selectors read different times, or if a vector has no selector, such as `vector(1)`.
    /// - Precondition: Durations, `start()` and `end()` are resolved.
    func sharedShift(inside outer: TimeShift = TimeShift()) -> TimeShift? {
        switch self {
        case .number, .string: nil
        case .vectorSelector(let node): node.shift.combined(with: outer)
        case .matrixSelector(let node): node.selector.shift.combined(with: outer)
        case .subquery(let node):
            node.expression.sharedShift(inside: node.shift.combined(with: outer))
        case .parenthesized(let node): node.expression.sharedShift(inside: outer)
        case .unary(let node): node.operand.sharedShift(inside: outer)
        case .aggregation(let node): node.expression.sharedShift(inside: outer)
        case .binary(let node): Self.sharedShift(of: [node.left, node.right], inside: outer)
        // Skip the second argument of `info`, because it only holds matchers.
        case .call(let node) where node.function == .info:
            node.arguments[0].sharedShift(inside: outer)
        case .call(let node): Self.sharedShift(of: node.arguments, inside: outer)
        }
    }

    private static func sharedShift(
        of operands: [Expression],
        inside outer: TimeShift
    ) -> TimeShift? {
        var shared: TimeShift?
        for operand in operands where operand.valueType == .vector || operand.valueType == .matrix {
            guard let shift = operand.sharedShift(inside: outer) else { return nil }
            if let shared, !shared.readsSameTime(as: shift) { return nil }
            shared = shift
        }
        return shared
    }
}

extension TimeShift {
    /// Combines this shift with the shift of the enclosing subqueries, or ignores `outer` if this shift has an `@`.
    fileprivate func combined(with outer: TimeShift) -> TimeShift {
        guard at == nil else { return self }
        return TimeShift(offset: outer.offset.saturatingAdd(offset), at: outer.at)
    }

    /// Whether both shifts read the same time at every step, as `@ 70 offset 20s` and `@ 50` do.
    fileprivate func readsSameTime(as other: TimeShift) -> Bool {
        guard (at == nil) == (other.at == nil) else { return false }
        return reference(at: 0) == other.reference(at: 0)
    }
}
