/// An arithmetic expression that gives a duration, such as `5m * 2` in `x[5m * 2]` or `x offset (5m * 2)`.
///
/// Its value is a number of seconds.
public indirect enum DurationExpression: Sendable {
    case number(NumberLiteral)
    case operation(DurationOperation)

    public var sourceRange: SourceRange {
        switch self {
        case .number(let node): node.sourceRange
        case .operation(let node): node.sourceRange
        }
    }
}
