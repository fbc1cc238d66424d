public import MetricsModel

/// A source of series counts, for a `count` aggregation that was pushed down to where the series are stored.
///
/// The source has one series for each group. That series has a single sample, whose value is the number of series in
/// the group. See ``PlannedSelector/countedBy``.
public struct CountedGroups: SeriesSource {
    private let groups: [(labels: Labels, count: Int)]
    /// The time at which the selector is evaluated, in milliseconds.
    private let time: Int64
    /// The total number of series that were counted in all groups.
    public let seriesCount: Int

    /// - Precondition: The selector's range is not empty.
    public init(_ groups: [(labels: Labels, count: Int)], of selector: PlannedSelector) {
        self.groups = groups
        time = selector.range.end - 1
        seriesCount = groups.reduce(0) { $0 + $1.count }
    }

    public var count: Int { groups.count }

    public func labels(at index: Int) -> Labels { groups[index].labels }

    public func read(_ index: Int, into columns: inout SampleColumns) {
        columns.removeAll()
        columns.timestamps.append(time)
        columns.values.append(Double(groups[index].count))
    }
}
