public import MetricsModel

/// Limits on the number of series with certain labels, as two parallel arrays.
public struct LabelSetLimits: Sendable, Equatable {
    /// The label sets that have a limit.
    ///
    /// A series counts towards every set that it matches. It counts towards the empty set only if it matches no other
    /// set.
    public private(set) var sets: [Labels] = []
    /// The limit of each set, for the whole cluster.
    public private(set) var maxSeries: [Int] = []

    public init() {}

    public mutating func add(_ labels: Labels, maxSeries limit: Int) {
        sets.append(labels)
        maxSeries.append(limit)
    }
}
