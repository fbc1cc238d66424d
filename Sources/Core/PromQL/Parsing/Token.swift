/// A token of a query with its position in the text.
struct Token: Equatable {
    var kind: Kind
    /// The position of its first byte.
    var start: Int
    /// The position after its last byte.
    var end: Int

    var sourceRange: SourceRange { SourceRange(start: start, end: end) }

    enum Kind: Equatable {
        case endOfInput
        /// A name without colons that is not a keyword.
        case identifier
        /// A name with colons.
        case metricIdentifier
        case string
        case number
        case duration
        case leftParenthesis
        case rightParenthesis
        case leftBrace
        case rightBrace
        case leftBracket
        case rightBracket
        case comma
        case colon
        /// `=`, only between a label and a value.
        case assign
        /// `=~`, only inside braces.
        case regexMatch
        /// `!~`, only inside braces.
        case regexMismatch
        case at
        /// A binary operator.
        ///
        /// The same tokens stand for `!=` in a label matcher, and for the signs `+` and `-`.
        case binaryOperator(BinaryOperator)
        case aggregator(AggregationOperator)
        case keyword(Keyword)
    }

    /// The keywords; raw values are their text in lower case.
    enum Keyword: String, CaseIterable {
        case offset
        case by
        case without
        case on
        case ignoring
        case groupLeft = "group_left"
        case groupRight = "group_right"
        case bool
        case start
        case end
        case step
        case range
        case anchored
        case smoothed
        case fill
        case fillLeft = "fill_left"
        case fillRight = "fill_right"
        case minOf = "min_of"
        case maxOf = "max_of"

        /// Whether an expression can begin with the keyword as the name of a metric.
        var canNameMetric: Bool {
            switch self {
            case .on, .ignoring, .groupLeft, .groupRight, .bool: false
            default: true
            }
        }

        /// Whether there is also a function with this name.
        var canNameFunction: Bool {
            switch self {
            case .start, .end, .step, .range, .minOf, .maxOf: true
            default: false
            }
        }
    }
}
