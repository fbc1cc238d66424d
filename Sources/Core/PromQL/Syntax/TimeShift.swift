/// The `offset` and `@` modifiers of a selector or subquery.
public struct TimeShift: Sendable {
    /// How many milliseconds to look back; negative to look ahead, 0 without `offset`.
    ///
    /// Not valid while ``offsetExpression`` is set; durations must be resolved first.
    public var offset: Int64
    /// The offset as an expression that may depend on the time range of the query; nil once durations are resolved.
    public var offsetExpression: DurationExpression?
    /// The fixed time of `@`, to which the offset is applied.
    public var at: AtModifier?

    public init(
        offset: Int64 = 0,
        offsetExpression: DurationExpression? = nil,
        at: AtModifier? = nil
    ) {
        self.offset = offset
        self.offsetExpression = offsetExpression
        self.at = at
    }
}
