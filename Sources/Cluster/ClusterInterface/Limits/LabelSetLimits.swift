public import MetricsModel

/// Limits on the number of series with certain labels, in columns of the same order.
public struct LabelSetLimits: Sendable, Equatable {
    /// A series counts for each set whose labels it all has, or for the empty set if there is none.
    public private(set) var sets: [Labels] = []
    /// The limit of each set, for the whole cluster.
    public private(set) var maxSeries: [Int] = []

    public init() {}

    public mutating func add(_ labels: Labels, maxSeries limit: Int) {
        sets.append(labels)
        maxSeries.append(limit)
    }
}
