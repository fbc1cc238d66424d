internal import PromQL

/// A source of series whose approximate number of samples is known.
protocol SizedSource: SeriesSource {
    /// The approximate number of samples in all ingesters and blocks, where a histogram counts as several samples.
    var size: Int { get }
    /// The number of series that were read, which is checked against the tenant's limit.
    var seriesCount: Int { get }
}

extension SizedSource {
    var seriesCount: Int { count }
}
