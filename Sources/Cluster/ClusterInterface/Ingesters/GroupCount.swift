public import MetricsModel

/// The number of series in one group, that is, with the same values for the grouping labels.
public struct GroupCount: Sendable, Equatable {
    /// The group's values for the grouping labels; a label that the series lack is omitted.
    public var labels: Labels
    /// The number of series in the group; at least 1.
    public var count: Int

    public init(labels: Labels, count: Int) {
        self.labels = labels
        self.count = count
    }
}
