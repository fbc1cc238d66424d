internal import MetricsModel
internal import PromQL

/// Decides what arithmetic means when only one of its two vectors has a series.
extension Expression {
    /// Whether the expression contains arithmetic between two vectors that drops a series if only one vector has it.
    var dropsUnmatchedSeries: Bool {
        contains {
            guard case .binary(let node) = $0, node.isVectorArithmetic else { return false }
            return node.matching?.fillLeft == nil || node.matching?.fillRight == nil
        }
    }

    /// Whether the expression contains a difference in which a missing right term counts as 0.
    var subtractsMissingSeries: Bool {
        contains {
            guard case .binary(let node) = $0 else { return false }
            return node.operation == .subtract && node.matching?.fillRight == 0
        }
    }

    /// Whether the expression contains a sum in which a missing term counts as 0.
    var addsMissingSeries: Bool {
        contains {
            guard case .binary(let node) = $0, node.operation == .add else { return false }
            return node.matching?.fillLeft == 0 || node.matching?.fillRight == 0
        }
    }

    /// The expression, rewritten so that a missing term in a sum or difference of events counts as 0.
    ///
    /// In plain PromQL, one missing term leaves the whole sum or difference without a result.
    var withZeroTerms: Expression {
        switch self {
        case .parenthesized: break
        case .aggregation(let node) where node.operation == .sum: break
        case .call(let node) where node.function == .clampMin: break
        case .binary(var node) where node.operation == .or:
            // Rewrite the left side only if it contains every selector of the right side. For example, in `(total -
            // old) or (total - new)`, the left side must stay empty when `old` is missing, so that the right side is
            // used.
            if Set(node.right.selectors).isSubset(of: node.left.selectors) {
                node.left = node.left.withZeroTerms
            }
            node.right = node.right.withZeroTerms
            return .binary(node)
        case .binary(let node) where node.dropsZeros: break
        case .binary(var node) where node.operation == .add || node.operation == .subtract:
            // Leave a difference unchanged if it has an offset. After a gap, `a - a offset 5m` lacks its right term,
            // and replacing that term with 0 would count the counter's whole value as new events.
            guard var matching = node.matching, matching.cardinality == .oneToOne,
                !matching.hasFill,
                node.operation == .add || !hasOffset
            else { return self }
            if node.left.isZeroIfMissing(in: node.operation) {
                (matching.fillLeft, node.left) = (0, node.left.withZeroTerms)
            }
            if node.right.isZeroIfMissing(in: node.operation) {
                (matching.fillRight, node.right) = (0, node.right.withZeroTerms)
            }
            node.matching = matching
            return .binary(node)
        default: return self
        }
        return mapOperands(\.withZeroTerms)
    }

    /// Whether this term of a sum or difference counts as 0 when it has no result.
    private func isZeroIfMissing(in operation: BinaryOperator) -> Bool {
        // Any missing term of a sum counts as 0, but in a difference this holds only for counts. So look for negations
        // and subtractions inside the term: they turn a sum such as `value + -threshold` or `value - threshold +
        // margin` into a difference.
        let isNegated = contains {
            switch $0 {
            case .unary, .number: $0.description.hasPrefix("-")
            default: false
            }
        }
        let subtracts = contains {
            if case .binary(let node) = $0 { node.operation == .subtract } else { false }
        }
        return !isNegated && (isCount || (operation == .add && !subtracts))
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

    /// Whether the expression counts events or series, so that a missing result means 0.
    ///
    /// In contrast, the value of a missing gauge, such as a temperature or a threshold, is unknown.
    private var isCount: Bool {
        switch self {
        case .parenthesized(let inner): return inner.expression.isCount
        case .aggregation(let node): return node.operation == .count || node.expression.isCount
        case .call(let node):
            switch node.function {
            case .rate, .irate, .increase, .sumOverTime, .countOverTime, .changes, .resets:
                return true
            case .clampMin, .round, .floor, .ceil, .histogramCount, .labelReplace, .labelJoin:
                return node.arguments[0].isCount
            default: return false
            }
        case .binary(let node):
            switch node.operation {
            case .add, .subtract: return node.left.isCount && node.right.isCount
            case .multiply: return node.left.isCount || node.right.isCount
            case .divide: return node.left.isCount && node.right.valueType == .scalar
            default: return node.filtered.isCount
            }
        default: return false
        }
    }
}
