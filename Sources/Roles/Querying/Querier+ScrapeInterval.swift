internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Querier {
    /// How far back samples are looked at, in milliseconds.
    private static let observedTime: Int64 = 600_000
    /// Most series whose samples are looked at.
    private static let observedSeries = 50

    /// The usual time between two samples of a series, in milliseconds; nil without recent samples.
    ///
    /// Looks at `up`, which every scrape writes, or at another metric if there is no `up`.
    ///
    /// - Parameter now: Milliseconds since the Unix epoch.
    /// - Throws: ``QueryError``.
    package func scrapeInterval(of tenants: TenantSet, at now: Int64) async throws -> Int64? {
        let range = TimeRange(start: now - Self.observedTime, end: now + 1)
        if let interval = try await interval(of: "up", tenants, range) { return interval }
        let names = try await labelValues(
            Labels.metricName,
            of: tenants,
            matching: [],
            in: range
        )
        guard let name = names.first else { return nil }
        return try await interval(of: name, tenants, range)
    }

    private func interval(
        of metric: String,
        _ tenants: TenantSet,
        _ range: TimeRange
    ) async throws -> Int64? {
        let matchers = [LabelMatcher(name: Labels.metricName, equals: metric)]
        let subject = QuerySubject(.series, tenants, Self.text([matchers]), in: range)
        return try await timed(subject) { running in
            let series = try await self.fetch(
                matchers,
                in: range,
                of: tenants,
                self.fetcher,
                running.memory,
                running.check
            )
            var gaps: [Int64] = []
            var samples = SampleColumns()
            for index in 0..<min(series.count, Self.observedSeries) {
                try series.read(index, into: &samples)
                for times in [samples.timestamps, samples.histograms.timestamps] {
                    gaps += zip(times.dropFirst(), times).map { $0 - $1 }
                }
            }
            return Self.rounded(gaps)
        }
    }

    /// The median without the milliseconds by which scrapes are early or late.
    private static func rounded(_ gaps: [Int64]) -> Int64? {
        guard !gaps.isEmpty else { return nil }
        let median = gaps.sorted()[gaps.count / 2]
        return median < 1000 ? median : (median + 500) / 1000 * 1000
    }

    /// How long the samples of all of the tenants can be queried, in milliseconds; nil for ever.
    package func retention(of tenants: TenantSet) -> Int64? {
        tenants.tenants.compactMap(settings.retention.duration).min()
    }
}
