internal import MetricsModel
internal import PromQL

/// Removes the guard against a division by zero wherever an error ratio divides good events by total events.
///
/// A guard is a construct such as `clamp_min(total, 1)`. With a guard, an idle service has 0 % good events, which
/// counts as an outage. A default value for missing series is not removed, because it expresses that a missing target
/// is down.
struct DivisionGuardRemoval {
    /// Whether a higher value of the current subexpression lowers the error ratio.
    private var isGood = false
    /// Whether the current subexpression must drop idle series, because their NaN would spoil an aggregation or
    /// comparison.
    ///
    /// If this is false, an idle series yields NaN instead. Neither a NaN result nor a dropped series is counted. The
    /// two differ only under an enclosing default value, which replaces a dropped series but not a NaN.
    private var dropsIdleSeries = false

    func apply(to expression: Expression) throws -> Expression {
        var inner = self
        switch expression {
        case .binary(let node): return .binary(try apply(to: node))
        case .unary(let node) where node.isNegation: inner.isGood.toggle()
        case .aggregation, .subquery: inner.dropsIdleSeries = true
        default: break
        }
        return try expression.mapOperands(inner.apply(to:))
    }

    private func apply(to operation: BinaryOperation) throws -> BinaryOperation {
        var (node, left) = (operation, self)
        if node.returnsBool { left.dropsIdleSeries = true }
        var right = left
        switch node.operation {
        case .subtract: right.isGood.toggle()
        case .less, .lessOrEqual: if node.returnsBool { left.isGood.toggle() }
        case .greater, .greaterOrEqual: if node.returnsBool { right.isGood.toggle() }
        default: break
        }
        node.left = try left.apply(to: operation.left)
        if node.operation == .divide {
            node.right = try divisor(of: operation)
        } else if !node.isExclusion {
            node.right = try right.apply(to: operation.right)
        }
        return node
    }

    private func divisor(of share: BinaryOperation) throws -> Expression {
        // Keep the guard if the good events have one too, because the query then counts idle times as good.
        guard isGood, share.right.calls(QueryIndicator.counterFunctions),
            Self.hasGuard(share.right),
            !Self.hasGuard(share.left), !share.left.hasNonzeroDefault
        else { return share.right }
        let total = Self.keepingZeros(share.right.withoutDivisionGuard)
        let text = share.right.calls([.vector]) ? "((\(total)) or on() vector(1))" : "(\(total))"
        return try Parser.parse(dropsIdleSeries ? "(\(text) > 0)" : text, features: .all)
    }

    private static func hasGuard(_ operand: Expression) -> Bool {
        !operand.withoutDivisionGuard.bare.description.hasSameBytes(as: operand.bare.description)
    }

    /// Returns `total` without its `> 0` filters, so that an idle series yields 0 and only a missing series has no
    /// result.
    private static func keepingZeros(_ total: Expression) -> Expression {
        guard case .aggregation(let node) = total.bare, node.operation == .sum else {
            return total.bare
        }
        return total.bare.mapOperands(keepingZeros)
    }
}
