/// A selector with a range, which returns the samples of a window for each step.
public struct MatrixSelector: Sendable {
    /// The selector with `offset`, `@`, and the treatment of the window's edges.
    public var selector: VectorSelector
    /// The length of the window in milliseconds; 0 only if a duration expression gives less than a millisecond.
    ///
    /// Not valid while ``rangeExpression`` is set; durations must be resolved first.
    public var range: Int64
    /// The range as an expression that may depend on the time range of the query; nil once durations are resolved.
    public var rangeExpression: DurationExpression?
    /// The position in the query text, from the selector's first byte to the end of its last modifier.
    public var sourceRange: SourceRange

    public init(
        selector: VectorSelector,
        range: Int64,
        rangeExpression: DurationExpression? = nil,
        sourceRange: SourceRange
    ) {
        self.selector = selector
        self.range = range
        self.rangeExpression = rangeExpression
        self.sourceRange = sourceRange
    }
}
