internal import PromQL

/// Intervals without a result do not count, so the share of bad events needs a result in good and bad times alike.
extension Expression {
    /// Makes a ratio that would be empty while all is well give 0, so that good times count too.
    ///
    /// - Throws: ``TrafficError`` if it is not clear what an empty result means.
    func asErrorRatio() throws -> Expression {
        let ratio = try Parser.parse(errorRatioText, features: .all)
        guard let filter = ratio.filterWithoutDefault else { return ratio }
        throw TrafficError(
            "the times in which \(filter.description.prefix(300)) has no result would not count; "
                + "compare with \"bool\", add a default with \"or\", or exclude times with \"and\""
        )
    }

    private var errorRatioText: String {
        if bare.isOnlyAbsence { return "max(\(bare)) or vector(0)" }
        switch self {
        case .parenthesized(let inner): return inner.expression.errorRatioText
        case .binary(let filter) where filter.dropsZeros: return filter.left.errorRatioText
        case .binary(let filter)
        where [.and, .unless].contains(filter.operation) && filter.left.isOnlyAbsence:
            // The rewritten side has no labels, so the filter must not match any.
            let rest = " \(filter.operation.rawValue) on () \(filter.right)"
            return description.hasSuffix(rest)
                ? "(\(filter.left.errorRatioText))\(rest)" : description
        default: return description
        }
    }

    /// Whether the expression has a result only while series are absent.
    private var isOnlyAbsence: Bool {
        switch self {
        case .parenthesized(let inner): inner.expression.isOnlyAbsence
        case .aggregation(let node): node.expression.isOnlyAbsence
        case .subquery(let node): node.expression.isOnlyAbsence
        case .call(let node):
            [.absent, .absentOverTime].contains(node.function)
                || node.arguments.first?.isOnlyAbsence == true
        case .binary(let union) where union.operation == .or:
            union.left.isOnlyAbsence && union.right.isOnlyAbsence
        case .binary(let node):
            ([.divide, .multiply].contains(node.operation) || node.dropsShares)
                && node.left.isOnlyAbsence
        default: false
        }
    }

    /// The comparison or `absent` that can leave the expression without a result although its series exist.
    ///
    /// Divisors and the right sides of `and` and `unless` are not searched, because they exclude times on purpose.
    private var filterWithoutDefault: Expression? {
        switch self {
        case .number, .string, .vectorSelector, .matrixSelector: nil
        case .parenthesized(let node): node.expression.filterWithoutDefault
        case .aggregation(let node): node.expression.filterWithoutDefault
        case .subquery(let node): node.expression.filterWithoutDefault
        case .unary(let node): node.operand.filterWithoutDefault
        case .call(let node) where [.absent, .absentOverTime].contains(node.function): self
        case .call(let node): node.arguments.compactMap(\.filterWithoutDefault).first
        case .binary(let node) where node.dropsShares: self
        case .binary(let node) where [.and, .unless, .divide].contains(node.operation):
            node.left.filterWithoutDefault
        case .binary(let node) where node.operation == .or:
            node.right.filterWithoutDefault == nil ? nil : node.left.filterWithoutDefault
        case .binary(let node): node.left.filterWithoutDefault ?? node.right.filterWithoutDefault
        }
    }
}

extension BinaryOperation {
    /// Whether the operation is a filter, other than those that keep every share from 0 to 1.
    fileprivate var dropsShares: Bool {
        operation.isComparison && !returnsBool
            && ![">= 0", "<= 1", "< +Inf"].contains("\(operation.rawValue) \(right)")
    }
}
