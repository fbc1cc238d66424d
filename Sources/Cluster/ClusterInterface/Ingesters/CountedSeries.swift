public import MetricsModel

/// The labels of some series of one ingester or block, and the number and time range of their chunks.
public struct CountedSeries: Sendable, Equatable {
    public var columns: LabelColumns
    /// The number of chunks of these series that overlap the requested range.
    public var chunkCount: Int
    /// The time range from the start of the first counted chunk to one past the end of the last; empty if unknown.
    public var range: TimeRange

    public init(
        _ columns: LabelColumns,
        chunkCount: Int = 0,
        range: TimeRange = TimeRange(start: 0, end: 0)
    ) {
        self.columns = columns
        self.chunkCount = chunkCount
        self.range = range
    }
}
