/// One operation of a ``DurationExpression``.
public struct DurationOperation: Sendable {
    public var operation: Operator
    /// The left operand; absent for signs, `step()` and `range()`.
    public var left: DurationExpression?
    /// The right operand, or the operand of a sign; absent for `step()` and `range()`.
    public var right: DurationExpression?
    /// Whether it is in parentheses.
    public var isParenthesized: Bool
    public var sourceRange: SourceRange

    public init(
        operation: Operator,
        left: DurationExpression? = nil,
        right: DurationExpression? = nil,
        isParenthesized: Bool = false,
        sourceRange: SourceRange
    ) {
        self.operation = operation
        self.left = left
        self.right = right
        self.isParenthesized = isParenthesized
        self.sourceRange = sourceRange
    }

    /// The operations; raw values are their text.
    public enum Operator: String, Sendable, Hashable {
        /// Addition.
        ///
        /// An addition without a left operand represents a single number in parentheses. Its `+` has no effect and is
        /// not printed.
        case add = "+"
        /// Subtraction, or negation if there is no left operand.
        case subtract = "-"
        case multiply = "*"
        case divide = "/"
        case modulo = "%"
        case power = "^"
        /// The step of the query; 0 for instant queries.
        case step
        /// The time from the start to the end of the query.
        case range
        case minimum = "min_of"
        case maximum = "max_of"
    }
}
