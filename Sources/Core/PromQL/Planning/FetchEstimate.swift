/// An estimate of what a fetch will read, made without reading any samples.
public struct FetchEstimate: Sendable, Hashable {
    /// The number of series.
    ///
    /// A series counts once, even if it is in several sources.
    public var seriesCount: Int
    /// Whether the true number of series may be lower, because not all matchers were tested.
    public var isUpperBound: Bool
    /// The number of samples in the pages of blocks that will be decoded.
    public var storedSampleCount: Int
    /// The stored size of these pages in bytes.
    public var storedSize: Int
    /// The number of series with samples in the memory of ingesters.
    public var recentSeriesCount: Int
    /// The number of samples in the memory of ingesters, estimated from the average sample interval in the blocks.
    ///
    /// It is nil if the blocks have no samples for this fetch, or if the estimate is implausibly large.
    public var recentSampleCount: Int?

    public init(
        seriesCount: Int = 0,
        isUpperBound: Bool = false,
        storedSampleCount: Int = 0,
        storedSize: Int = 0,
        recentSeriesCount: Int = 0,
        recentSampleCount: Int? = 0
    ) {
        self.seriesCount = seriesCount
        self.isUpperBound = isUpperBound
        self.storedSampleCount = storedSampleCount
        self.storedSize = storedSize
        self.recentSeriesCount = recentSeriesCount
        self.recentSampleCount = recentSampleCount
    }

    /// The number of all samples; nil if there is no estimate for the samples in ingesters.
    public var sampleCount: Int? { recentSampleCount.map { storedSampleCount + $0 } }

    /// The estimate for two sets of series that have no series in common.
    public static func + (left: FetchEstimate, right: FetchEstimate) -> FetchEstimate {
        var recent: Int?
        if let first = left.recentSampleCount, let second = right.recentSampleCount {
            recent = first + second
        }
        return FetchEstimate(
            seriesCount: left.seriesCount + right.seriesCount,
            isUpperBound: left.isUpperBound || right.isUpperBound,
            storedSampleCount: left.storedSampleCount + right.storedSampleCount,
            storedSize: left.storedSize + right.storedSize,
            recentSeriesCount: left.recentSeriesCount + right.recentSeriesCount,
            recentSampleCount: recent
        )
    }
}
