internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Finds the usual time between two samples of a tenant's series.
///
/// It looks at `up`, which every scrape writes, or at another metric if there is no `up`.
struct ScrapeInterval {
    let gate: ReadGate

    /// How far back samples are looked at, in milliseconds.
    private static let observedTime: Int64 = 600_000
    /// The maximum number of series whose samples are looked at.
    private static let observedSeries = 50

    /// - Returns: Milliseconds; nil without recent samples.
    func find(of tenants: TenantSet, at now: Int64) async throws -> Int64? {
        let range = TimeRange(start: now - Self.observedTime, end: now + 1)
        if let interval = try await interval(of: "up", tenants, range) { return interval }
        let list = ListRequest(of: tenants, matching: [], in: range, limit: 1)
        let names = try await ListReader(gate: gate).labelValues(Labels.metricName, list).value
        guard let name = names.first else { return nil }
        return try await interval(of: name, tenants, range)
    }

    private func interval(
        of metric: String,
        _ tenants: TenantSet,
        _ range: TimeRange
    ) async throws -> Int64? {
        let matchers = [LabelMatcher(name: Labels.metricName, equals: metric)]
        return try await gate.run(QuerySubject(.series, tenants, matching: [matchers], in: range)) {
            read in
            let series = try await read.selections(matchers, in: range).samples(memory: read.memory)
            var gaps: [Int64] = []
            var samples = SampleColumns()
            for index in 0..<min(series.count, Self.observedSeries) {
                try series.read(index, into: &samples)
                for times in [samples.timestamps, samples.histograms.timestamps] {
                    gaps += zip(times.dropFirst(), times).map { $0 - $1 }
                }
            }
            return Self.rounded(gaps)
        }.value
    }

    /// The median of the gaps between samples.
    ///
    /// A median of one second or more is rounded to whole seconds, which removes scrape jitter.
    private static func rounded(_ gaps: [Int64]) -> Int64? {
        guard !gaps.isEmpty else { return nil }
        let median = gaps.sorted()[gaps.count / 2]
        return median < 1000 ? median : (median + 500) / 1000 * 1000
    }
}
