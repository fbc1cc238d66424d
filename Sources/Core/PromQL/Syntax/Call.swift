/// A call of a function.
///
/// In a parsed query, the number and the types of the arguments are correct.
public struct Call: Sendable {
    public var function: Function
    public var arguments: [Expression]
    public var sourceRange: SourceRange

    public init(function: Function, arguments: [Expression], sourceRange: SourceRange) {
        self.function = function
        self.arguments = arguments
        self.sourceRange = sourceRange
    }
}
