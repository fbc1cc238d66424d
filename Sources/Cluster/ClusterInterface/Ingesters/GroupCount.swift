public import MetricsModel

/// How many series have the same values of some labels.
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
