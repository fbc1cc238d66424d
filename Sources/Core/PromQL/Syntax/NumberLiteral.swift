/// A number, or a duration as its number of seconds.
public struct NumberLiteral: Sendable {
    public var value: Double
    /// Whether it was written as a duration such as `5m`.
    ///
    /// It is then also printed as one.
    public var isDuration: Bool
    public var sourceRange: SourceRange

    public init(value: Double, isDuration: Bool, sourceRange: SourceRange) {
        self.value = value
        self.isDuration = isDuration
        self.sourceRange = sourceRange
    }
}
