public import MetricsModel

/// How many series have the same values of some labels.
public struct GroupCount: Sendable, Equatable {
    /// These labels, as far as the series have them.
    public var labels: Labels
    /// At least 1.
    public var count: Int

    public init(labels: Labels, count: Int) {
        self.labels = labels
        self.count = count
    }
}
