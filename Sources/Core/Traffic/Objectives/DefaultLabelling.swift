internal import MetricsModel
internal import PromQL

/// Rewrites `(a or vector(0)) / b` so that the default value `vector(0)` has the labels of `b`.
///
/// Without these labels, the default would match no series of `b`, and the division would drop it.
///
/// A default in a divisor is not rewritten, because it only guards against a division by zero.
struct DefaultLabelling {
    /// The number of bytes of operands that may still be copied.
    private var allowance: Int

    /// The maximum size of all copied operands, as a multiple of the query's size.
    ///
    /// Each default gets a copy of the other operand, so without a limit a chain of defaults would grow quadratically.
    private static let maximumGrowth = 8

    /// - Throws: ``TrafficError`` if the query would grow too much.
    static func apply(to query: Expression) throws -> Expression {
        var labelling = DefaultLabelling(allowance: maximumGrowth * query.description.utf8.count)
        // Parse the result again, so that the parser's depth limit applies to it.
        return try Parser.parse(try labelling.rewrite(query).description, features: .all)
    }

    private mutating func rewrite(_ expression: Expression) throws -> Expression {
        guard case .binary(let original) = expression else {
            return try expression.mapOperands { try rewrite($0) }
        }
        var (node, right) = (original, original.right)
        // The divisor is copied into the dividend to provide the labels. Remove its `> 0` from the copy, because in the
        // dividend that comparison would be mistaken for a filter.
        if node.operation == .divide, case .binary(let filter) = right.withoutParentheses,
            filter.dropsZeros
        {
            right = filter.left
        }
        node.left = try rewrite(original.left, beside: right, in: original)
        if node.operation != .divide, !node.isExclusion {
            node.right = try rewrite(original.right, beside: original.left, in: original)
        }
        return .binary(node)
    }

    private mutating func rewrite(
        _ operand: Expression,
        beside other: Expression,
        in node: BinaryOperation
    ) throws -> Expression {
        let rewritten = try rewrite(operand)
        guard node.isVectorArithmetic, let matching = node.matching, !matching.isOn,
            matching.labels.isEmpty,
            case .binary(let union) = rewritten.withoutParentheses, union.operation == .or,
            case .call(let call) = union.right.withoutParentheses, call.function == .vector,
            other.mayHaveLabels
        else { return rewritten }
        let copy = other.description
        allowance -= copy.utf8.count
        guard allowance >= 0 else {
            throw TrafficError(
                "the query has too many defaults without labels; write \"or 0 * …\" instead of \"or vector(0)\""
            )
        }
        return try Parser.parse(
            "(\(union.left) or 0 * (\(copy)) + (\(call.arguments[0])))",
            features: .all
        )
    }
}
