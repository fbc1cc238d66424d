public import MetricsModel

/// A set of matchers that selects series, with one sample for each step.
public struct VectorSelector: Sendable {
    /// The metric name before the braces; empty if there is none.
    public var name: String
    /// All matchers in the order of the text.
    ///
    /// If ``name`` is set, the matcher for that metric name comes last.
    public var matchers: [LabelMatcher]
    public var shift: TimeShift
    public var edges: WindowEdges
    public var sourceRange: SourceRange

    public init(
        name: String,
        matchers: [LabelMatcher],
        shift: TimeShift = TimeShift(),
        edges: WindowEdges = .plain,
        sourceRange: SourceRange
    ) {
        self.name = name
        self.matchers = matchers
        self.shift = shift
        self.edges = edges
        self.sourceRange = sourceRange
    }
}
