internal import MetricsModel
internal import PromQL

/// Finds out whether a result has labels.
///
/// This matters because `vector(0)` works as a default only for a result without labels.
extension Expression {
    /// Whether a series of the result may have labels; false if the syntax alone rules that out.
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
}

extension Aggregation {
    /// Whether the result is at most one series, which has no labels.
    var dropsAllLabels: Bool {
        grouping.isEmpty && !isWithout && (operation.parameterType == nil || operation == .quantile)
    }
}
