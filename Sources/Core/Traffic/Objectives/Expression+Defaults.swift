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

    /// The expression without an outer `or vector(…)`, `clamp_min(…)` or added constant.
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
        case .binary(let union) where union.operation == .or:
            if case .call(let call) = union.right.bare, call.function == .vector,
                case .number = call.arguments[0]
            {
                return union.left.withoutDivisionGuard
            }
        default: break
        }
        return self
    }

    /// Makes a ratio that would be empty while all is well give 0, so that good times count too.
    func asErrorRatio() throws -> Expression {
        try Parser.parse(errorRatioText, features: .all)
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
            [.divide, .multiply].contains(node.operation) && node.left.isOnlyAbsence
        default: false
        }
    }
}

extension BinaryOperation {
    /// Whether the operation is the filter `> 0`.
    fileprivate var dropsZeros: Bool {
        operation == .greater && !returnsBool && right.description == "0"
    }
}
