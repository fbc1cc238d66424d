public import MetricsModel

/// Counts of the series in a range, as `status/tsdb` shows them.
public struct SeriesStatistics: Sendable, Equatable {
    public var seriesCount: Int
    /// Distinct pairs of name and value.
    public var labelPairCount: Int
    /// Chunks in ingesters and blocks that overlap the range, including replicated ones.
    public var chunkCount: Int
    /// The time range of the counted data, from its first timestamp to one past its last.
    ///
    /// This range may extend beyond the requested range by at most one chunk or block. It is empty if nothing was
    /// counted.
    public var range: TimeRange
    public var seriesByMetric: CountRanking
    /// Distinct values per label name.
    public var valuesByLabel: CountRanking
    /// For each label name, the total size in bytes of its values, counting a value once for each series that has it.
    public var bytesByLabel: CountRanking
    /// Series per `name=value`.
    public var seriesByLabelPair: CountRanking
}

/// The number of values of each label.
public struct LabelNameCounts: Sendable, Equatable {
    /// Distinct pairs of name and value.
    public var valueCount: Int
    public var nameCount: Int
    /// Distinct values per label name.
    public var names: CountRanking
}

/// The number of series for each value of some labels.
public struct LabelValueCounts: Sendable, Equatable {
    /// The counts of one label.
    public struct Label: Sendable, Equatable {
        public var name: String
        public var valueCount: Int
        /// Series that have the label.
        public var seriesCount: Int
        /// Series per value.
        public var values: CountRanking
    }

    /// The number of matching series, whether or not they have the requested labels.
    public var seriesCount: Int
    /// Sorted by number of series, the largest first, then by name.
    public var labels: [Label]
}
