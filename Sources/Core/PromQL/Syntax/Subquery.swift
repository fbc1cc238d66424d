/// An expression that is evaluated at each of its own steps within a window.
///
/// Its results form a range vector.
public struct Subquery: Sendable {
    public var expression: Expression
    /// The length of the window in milliseconds; 0 only if a duration expression gives less than a millisecond.
    ///
    /// Not valid while ``rangeExpression`` is set; durations must be resolved first.
    public var range: Int64
    public var rangeExpression: DurationExpression?
    /// Milliseconds between evaluations; 0 means the default of the server.
    ///
    /// Not valid while ``stepExpression`` is set; durations must be resolved first.
    public var step: Int64
    public var stepExpression: DurationExpression?
    public var shift: TimeShift
    public var sourceRange: SourceRange

    public init(
        expression: Expression,
        range: Int64,
        rangeExpression: DurationExpression? = nil,
        step: Int64 = 0,
        stepExpression: DurationExpression? = nil,
        shift: TimeShift = TimeShift(),
        sourceRange: SourceRange
    ) {
        self.expression = expression
        self.range = range
        self.rangeExpression = rangeExpression
        self.step = step
        self.stepExpression = stepExpression
        self.shift = shift
        self.sourceRange = sourceRange
    }
}
