internal import MetricsModel

/// What has been fetched for a query or a part of it.
struct FetchSummary: Sendable {
    var seriesCount = 0
    /// The approximate number of samples that were fetched from ingesters and blocks; see ``SizedSource/size``.
    var sampleCount = 0
    var warnings: [String] = []
    /// Whether an ingester that the quorum did not need has failed to respond.
    var lacksIngester = false

    mutating func add(_ other: FetchSummary) {
        seriesCount &+= other.seriesCount
        sampleCount &+= other.sampleCount
        warnings += other.warnings.filter { !warnings.contains($0) }
        lacksIngester = lacksIngester || other.lacksIngester
    }
}

/// Determines which series are fetched for the selectors of a query plan.
///
/// Selectors are identified by their index in the plan. A selector that the scope excludes gets no series.
enum FetchScope: Sendable {
    case all
    /// Fetches all series, but aborts if the probe finds that these selectors select too much data.
    case probing(Set<Int>, SizeProbe)
    case shards(SeriesShards, of: Set<Int>)
    case allBut(Set<Int>)

    /// The shards to fetch for a selector; nil if it gets no series.
    func shards(of selector: Int) -> SeriesShards? {
        switch self {
        case .all, .probing: .all
        case .shards(let shards, let selectors): selectors.contains(selector) ? shards : nil
        case .allBut(let selectors): selectors.contains(selector) ? nil : .all
        }
    }

    func probe(of selector: Int) -> SizeProbe? {
        guard case .probing(let selectors, let probe) = self else { return nil }
        return selectors.contains(selector) ? probe : nil
    }
}
