public import MetricsModel

/// The data to fetch for one or several selectors of a query.
public struct PlannedSelector: Sendable, Hashable {
    /// A series must pass all of them.
    public let matchers: [LabelMatcher]
    /// The time range of all samples that may be needed; empty if there are none.
    public internal(set) var range: TimeRange
    /// If the series are only counted, at one time: the labels that they are grouped by; otherwise nil.
    ///
    /// Their source may then be ``CountedGroups``.
    public internal(set) var countedBy: [String]?
}
