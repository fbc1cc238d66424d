public import MetricsModel

/// Limits on the number of series with certain labels, as two parallel arrays.
public struct LabelSetLimits: Sendable, Equatable {
    /// The label sets; a series counts towards every set that it matches, or the empty set if it matches no other.
    public private(set) var sets: [Labels] = []
    /// The limit of each set, for the whole cluster.
    public private(set) var maxSeries: [Int] = []

    public init() {}

    public mutating func add(_ labels: Labels, maxSeries limit: Int) {
        sets.append(labels)
        maxSeries.append(limit)
    }
}
