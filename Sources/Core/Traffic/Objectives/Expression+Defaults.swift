internal import MetricsModel
internal import PromQL

/// Recognises the default values and guards that the queries of indicators often have.
extension Expression {
    /// Whether the expression calls any of the functions.
    func calls(_ functions: [Function]) -> Bool {
        contains {
            if case .call(let call) = $0 { functions.contains(call.function) } else { false }
        }
    }

    /// Whether the expression calls a function that can return a nonzero value when no series exists, such as `absent`
    /// or `vector(1)`.
    var hasNonzeroDefault: Bool {
        calls([.absent, .absentOverTime])
            || contains {
                guard case .call(let call) = $0, call.function == .vector else { return false }
                return call.arguments[0].description != "0"
            }
    }

    /// Whether the expression contains a subquery whose step is longer than its range.
    var hasSparseSubquery: Bool {
        contains { if case .subquery(let node) = $0 { node.step > node.range } else { false } }
    }

    /// Whether the expression uses `absent` or `absent_over_time`.
    ///
    /// A use in the right operand of an outermost `and` or `unless` is ignored, because that operand only filters the
    /// result.
    var countsAbsence: Bool {
        if case .binary(let filter) = bare, filter.isExclusion { return filter.left.countsAbsence }
        return calls([.absent, .absentOverTime])
    }

    /// The expression without parentheses, `or vector(0)` and `> 0`, none of which changes a number of events.
    var bare: Expression {
        switch self {
        case .parenthesized(let inner): inner.expression.bare
        case .binary(let union)
        where union.operation == .or && union.right.description == "vector(0)": union.left.bare
        case .binary(let filter) where filter.dropsZeros: filter.left.bare
        default: self
        }
    }

    /// The expression without its outer guard against a division by zero.
    ///
    /// A guard is `or vector(…)`, `or 0 * x + 1`, `+ (x == bool 0)`, `clamp_min` or an added constant. If a guard
    /// around a rate were kept, its value would be counted as events that never happened.
    var withoutDivisionGuard: Expression {
        switch self {
        case .parenthesized(let inner): return inner.expression.withoutDivisionGuard
        case .call(let call)
        where call.function == .clampMin && call.arguments[1].description != "0":
            if case .number = call.arguments[1] { return call.arguments[0].withoutDivisionGuard }
        case .binary(let sum) where sum.operation == .add:
            if case .number = sum.right { return sum.left.withoutDivisionGuard }
            if case .number = sum.left { return sum.right.withoutDivisionGuard }
            if sum.right.bare.description.hasSameBytes(as: "\(sum.left) == bool 0") {
                return sum.left
            }
        case .binary(let union) where union.operation == .or:
            let total = union.left.bare.description
            let fallback = union.right.withoutDivisionGuard.description
            if [total, "0 * \(total)", "\(total) * 0"].contains(where: {
                $0.hasSameBytes(as: fallback)
            }) {
                return union.left.bare
            }
            if case .call(let call) = union.right.bare, call.function == .vector,
                case .number = call.arguments[0]
            {
                return union.left.withoutDivisionGuard
            }
        default: break
        }
        return self
    }
}

extension BinaryOperation {
    /// Whether the operation is the filter `> 0` or `!= 0`.
    var dropsZeros: Bool {
        (operation == .greater || operation == .notEqual) && !returnsBool
            && right.description == "0"
    }
}
