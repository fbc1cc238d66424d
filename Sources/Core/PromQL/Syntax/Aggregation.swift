/// An aggregation of an instant vector, whose elements are grouped by their labels.
public struct Aggregation: Sendable {
    public var operation: AggregationOperator
    /// The instant vector to aggregate.
    public var expression: Expression
    /// The parameter before the aggregated expression, such as `k` in `topk(k, v)`.
    ///
    /// It is set if and only if ``AggregationOperator/parameterType`` is not nil.
    public var parameter: Expression?
    /// The labels of the `by` or `without` clause, in the order of the text.
    public var grouping: [String]
    /// Whether ``grouping`` lists the labels to remove instead of those to keep.
    public var isWithout: Bool
    public var sourceRange: SourceRange

    public init(
        operation: AggregationOperator,
        expression: Expression,
        parameter: Expression? = nil,
        grouping: [String] = [],
        isWithout: Bool = false,
        sourceRange: SourceRange
    ) {
        self.operation = operation
        self.expression = expression
        self.parameter = parameter
        self.grouping = grouping
        self.isWithout = isWithout
        self.sourceRange = sourceRange
    }
}
