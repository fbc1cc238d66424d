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

    /// Whether the expression uses a function that can give a value other than 0 without any series.
    var hasNonzeroDefault: Bool {
        calls([.absent, .absentOverTime])
            || contains {
                guard case .call(let call) = $0, call.function == .vector else { return false }
                return call.arguments[0].description != "0"
            }
    }

    /// Whether the expression contains arithmetic that drops the series which only one of its two vectors has.
    var dropsUnmatchedSeries: Bool {
        contains {
            guard case .binary(let node) = $0 else { return false }
            return node.isVectorArithmetic && node.matching?.hasFill == false
        }
    }

    /// Whether the expression contains a subquery whose range may have no step.
    var hasSparseSubquery: Bool {
        contains { if case .subquery(let node) = $0 { node.step > node.range } else { false } }
    }

    /// Whether the expression uses `absent` for more than a final exclusion of times.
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

    /// The expression with 0 for each missing term of a sum or difference of events, which PromQL would drop as a whole.
    var withZeroTerms: Expression {
        switch self {
        case .parenthesized: break
        case .aggregation(let node) where node.operation == .sum: break
        case .call(let node) where node.function == .clampMin: break
        case .binary(var node) where node.operation == .or:
            // In `(total - old) or (total - new)`, the left side must stay empty for the fallback to apply.
            if Set(node.right.selectors).isSubset(of: node.left.selectors) {
                node.left = node.left.withZeroTerms
            }
            node.right = node.right.withZeroTerms
            return .binary(node)
        case .binary(let node) where node.dropsZeros: break
        case .binary(var node) where node.operation == .add || node.operation == .subtract:
            // With 0 for a missing term, `a - a offset 5m` would count the whole counter after a gap.
            guard var matching = node.matching, matching.cardinality == .oneToOne,
                !matching.hasFill,
                node.operation == .add || !hasOffset
            else { return self }
            (matching.fillLeft, matching.fillRight) = (0, 0)
            node.matching = matching
            return Expression.binary(node).mapOperands(\.withZeroTerms)
        default: return self
        }
        return mapOperands(\.withZeroTerms)
    }

    private var hasOffset: Bool {
        contains {
            switch $0 {
            case .vectorSelector(let node): !node.isPlain
            case .matrixSelector(let node): !node.selector.isPlain
            case .subquery(let node): node.shift.offset != 0 || node.shift.offsetExpression != nil
            default: false
            }
        }
    }

    /// The expression without an outer `or vector(…)`, `or 0 * x + 1`, `+ (x == bool 0)`, `clamp_min` or added constant.
    ///
    /// Around a rate, these guards avoid a division by zero, but they would invent events.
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
