/// An operator with two operands, each a scalar or an instant vector.
public struct BinaryOperation: Sendable {
    public var operation: BinaryOperator
    public var left: Expression
    public var right: Expression
    /// Whether a comparison returns 0 and 1 instead of filtering.
    public var returnsBool: Bool
    /// How elements of both vectors are matched; nil unless both operands are vectors.
    public var matching: VectorMatching?
    /// A scalar if both operands are scalars, otherwise an instant vector.
    ///
    /// It is stored, because determining it from the operands would walk over the whole tree.
    public let valueType: ValueType
    /// The range from the start of the left operand to the end of the right one.
    public let sourceRange: SourceRange

    public init(
        operation: BinaryOperator,
        left: Expression,
        right: Expression,
        returnsBool: Bool = false,
        matching: VectorMatching? = nil
    ) {
        self.operation = operation
        self.left = left
        self.right = right
        self.returnsBool = returnsBool
        self.matching = matching
        valueType = left.valueType == .scalar && right.valueType == .scalar ? .scalar : .vector
        sourceRange = SourceRange(start: left.sourceRange.start, end: right.sourceRange.end)
    }
}
