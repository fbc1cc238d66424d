internal import MetricsModel
internal import PromQL

/// `vector(0)` has no labels, so it is a default only for results without labels.
extension Expression {
    /// False if the syntax shows that no series of the result has labels.
    var mayHaveLabels: Bool {
        switch self {
        case .number, .string: false
        case .vectorSelector, .matrixSelector: true
        case .parenthesized(let node): node.expression.mayHaveLabels
        case .subquery(let node): node.expression.mayHaveLabels
        case .unary(let node): node.operand.mayHaveLabels
        case .aggregation(let node): !node.dropsAllLabels
        case .call(let node) where node.isAbsence: node.absenceLabels != .empty
        case .call(let node) where [.labelReplace, .labelJoin].contains(node.function): true
        case .call(let node):
            node.function != .scalar && node.arguments.contains(where: \.mayHaveLabels)
        case .binary(let node):
            node.left.mayHaveLabels || (!node.isExclusion && node.right.mayHaveLabels)
        }
    }

    /// Gives the default in `(a or vector(0)) / b` the labels of `b`, because the operation would drop it otherwise.
    ///
    /// Divisors stay as they are, because their defaults only guard against a division by zero.
    func withMatchingDefaults() throws -> Expression {
        switch self {
        case .number, .string, .vectorSelector, .matrixSelector, .unary: return self
        case .parenthesized(var node):
            node.expression = try node.expression.withMatchingDefaults()
            return .parenthesized(node)
        case .subquery(var node):
            node.expression = try node.expression.withMatchingDefaults()
            return .subquery(node)
        case .aggregation(var node):
            node.expression = try node.expression.withMatchingDefaults()
            return .aggregation(node)
        case .call(var node):
            node.arguments = try node.arguments.map { try $0.withMatchingDefaults() }
            return .call(node)
        case .binary(let original):
            var node = original
            node.left = try original.completing(original.left, beside: original.right)
            if node.operation != .divide, !node.isExclusion {
                node.right = try original.completing(original.right, beside: original.left)
            }
            return .binary(node)
        }
    }
}

extension BinaryOperation {
    /// Returns one operand with defaults that match the other operand.
    fileprivate func completing(
        _ operand: Expression,
        beside other: Expression
    ) throws -> Expression {
        let completed = try operand.withMatchingDefaults()
        guard [.add, .subtract, .multiply, .divide].contains(operation),
            let matching, !matching.isOn, matching.labels.isEmpty, other.mayHaveLabels,
            case .binary(let union) = completed.withoutParentheses, union.operation == .or,
            case .call(let call) = union.right.withoutParentheses, call.function == .vector
        else { return completed }
        return try Parser.parse(
            "(\(union.left) or 0 * (\(other)) + (\(call.arguments[0])))",
            features: .all
        )
    }
}

extension Aggregation {
    /// Whether the result is at most one series, which has no labels.
    var dropsAllLabels: Bool {
        grouping.isEmpty && !isWithout && (operation.parameterType == nil || operation == .quantile)
    }
}
