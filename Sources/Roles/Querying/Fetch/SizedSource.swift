internal import PromQL

/// Series with a known amount of samples.
protocol SizedSource: SeriesSource {
    /// The approximate number of samples in all ingesters and blocks, where a histogram counts as several samples.
    var size: Int { get }
    /// The number of series that were read, for the tenant's limit.
    var seriesCount: Int { get }
}

extension SizedSource {
    var seriesCount: Int { count }
}
