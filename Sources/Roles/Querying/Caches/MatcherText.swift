internal import MetricsModel

/// The parts of a matcher without its compiled expression, which can take megabytes.
struct MatcherText: Hashable, Sendable {
    private let name: ByteString
    private let operation: LabelMatcher.Operation
    private let value: ByteString

    init(_ matcher: LabelMatcher) {
        name = ByteString(matcher.name)
        operation = matcher.operation
        value = ByteString(matcher.value)
    }

    /// The approximate number of bytes in memory.
    var size: Int { 96 + name.string.utf8.count + value.string.utf8.count }

    func compiled() throws(RegularExpressionError) -> LabelMatcher {
        try LabelMatcher(name: name.string, operation: operation, value: value.string)
    }
}
