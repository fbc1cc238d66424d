public import MetricsModel

/// The data to fetch for one or several selectors of a query.
public struct PlannedSelector: Sendable, Hashable {
    /// The matchers, all of which a series must match.
    public let matchers: [LabelMatcher]
    /// The time range of all samples that may be needed; empty if there are none.
    public internal(set) var range: TimeRange
    /// The grouping labels if the query only counts the series at a single time; otherwise nil.
    ///
    /// If it is set, the fetch may return ``CountedGroups`` in place of the series.
    public internal(set) var countedBy: [String]?
    /// The conditions under which block summaries may replace the samples; nil if all samples are needed.
    ///
    /// If it is set, the fetch may return a source that omits samples; see ``SeriesSource/hasSummaries``.
    package internal(set) var summaryUse: SummaryUse?

    /// Compares label names by their UTF-8 bytes, not by Unicode equivalence.
    public static func == (left: PlannedSelector, right: PlannedSelector) -> Bool {
        left.matchers == right.matchers && left.range == right.range
            && left.summaryUse == right.summaryUse
            && left.countedBy?.map { ByteString($0) } == right.countedBy?.map { ByteString($0) }
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(matchers)
        hasher.combine(range)
    }
}
