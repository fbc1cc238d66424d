internal import MetricsModel
internal import PromQL

/// Recognises the operations that remove series from a result.
extension BinaryOperation {
    /// Whether the operation is `and` or `unless`.
    var isExclusion: Bool { operation == .and || operation == .unless }

    /// Whether the operation is a comparison without `bool`.
    var isFilter: Bool { operation.isComparison && !returnsBool }

    /// Whether the operation is `+`, `-`, `*` or `/` between two vectors, which drops series without a match.
    var isVectorArithmetic: Bool {
        matching != nil && [.add, .subtract, .multiply, .divide].contains(operation)
    }

    /// Whether the operation selects series as `and` does, in the form `a * on (pod) (b == 1)`.
    var isJoinWithFilter: Bool {
        guard operation == .multiply, matching != nil,
            case .binary(let filter) = right.withoutParentheses
        else {
            return false
        }
        return filter.filters(by: ["== 1"])
    }

    /// The operand whose series are in the result of a comparison without `bool`, an `and` or an `unless`.
    var filtered: Expression { isMirrored ? right : left }

    /// The operator and the operand that ``filtered`` is tested against, such as `> 0` for both `a > 0` and `0 < a`.
    var condition: ByteString {
        guard isMirrored else { return ByteString("\(operation.rawValue) \(right)") }
        let mirrored: [BinaryOperator: BinaryOperator] = [
            .less: .greater, .greater: .less, .lessOrEqual: .greaterOrEqual,
            .greaterOrEqual: .lessOrEqual,
        ]
        return ByteString("\((mirrored[operation] ?? operation).rawValue) \(left)")
    }

    private var isMirrored: Bool { isFilter && left.valueType == .scalar }

    /// Whether the operation is a comparison without `bool` that has one of these conditions.
    func filters(by conditions: [ByteString]) -> Bool { isFilter && conditions.contains(condition) }
}
