public import MetricsModel

/// The number of series in one group, that is, with the same values for the grouping labels.
public struct GroupCount: Sendable, Equatable {
    /// The grouping labels that the series have.
    public var labels: Labels
    /// The number of series in the group; at least 1.
    public var count: Int

    public init(labels: Labels, count: Int) {
        self.labels = labels
        self.count = count
    }
}
