public import MetricsModel

/// How one part of a query will be evaluated.
///
/// There are no nodes for parentheses, nor for signs that change nothing.
public struct PlanNode: Sendable {
    /// The canonical text of this part of the query.
    ///
    /// A long text is truncated and ends with `…`.
    public let text: String
    /// The node's position in the query, which is different for each node.
    public let sourceRange: SourceRange
    public let valueType: ValueType
    public let method: Method
    /// Whether the result is the same at all steps, so that one evaluation is enough.
    public let isStepInvariant: Bool
    /// The labels that the parent and the other ancestors of this node need from its elements.
    public let neededLabels: NeededLabels
    /// The times at which the node is evaluated; nil if it is never evaluated.
    public let grid: Grid?
    /// The data that a selector node reads.
    ///
    /// For a call of `info`, these are the info series.
    public let selector: Selector?
    /// The operands, in the order of the text.
    public let children: [PlanNode]

    /// How elements are computed.
    ///
    /// Raw values are those of the API.
    public enum Method: String, Sendable, Hashable {
        /// A number or string that is known before the evaluation.
        case constant
        /// One number for each step.
        case scalar
        /// Elements are computed one by one when the node above needs them, and are not kept.
        case streamed
        /// Elements of the operand are added to their groups as they are computed.
        ///
        /// Only the groups are kept.
        case folded
        /// All elements are computed first, and kept until the node above is finished.
        case materialised
    }

    /// The times of evaluation, in milliseconds.
    public struct Grid: Sendable, Hashable {
        public let start: Int64
        /// The time of the last step.
        public let end: Int64
        /// The time between steps; 0 if the node is step-invariant or is evaluated at the time of an instant query.
        public let step: Int64
        public let count: Int

        init(_ grid: StepGrid) {
            start = grid.start
            end = grid.last
            step = grid.step
            count = grid.count
        }
    }

    /// The part of a fetch that a selector reads; times are in milliseconds.
    public struct Selector: Sendable {
        /// The index of the fetch in ``QueryPlan/selectors``.
        public let fetch: Int
        /// Whether other selectors read the same fetch.
        public let isShared: Bool
        public let matchers: [LabelMatcher]
        public let offset: Int64
        /// The time of `@`.
        public let at: Int64?
        /// The length of a range selector's window.
        public let window: Int64?
        /// The time range of the samples that this selector may need.
        ///
        /// The fetch may have a larger range because of other selectors.
        public let range: TimeRange
    }
}
