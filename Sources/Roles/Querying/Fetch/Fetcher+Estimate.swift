internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Uses the labels in ingesters and blocks to estimate how much ``samples(_:memory:rename:check:)`` would read.
    func estimate(_ request: SelectRequest, maximumLabelSize: Int) async throws -> FetchEstimate {
        let seed = TenantSeed(request.tenant)
        var recent: Set<Fingerprint> = []
        for answer in try await askIngesters(of: request.tenant, { try await $0.series(request) }) {
            for labels in answer { recent.insert(Fingerprint(seed: seed, labels: labels)) }
        }
        let stored = try await blocks.estimate(
            request,
            maximumLabelSize: maximumLabelSize,
            memory: lists.part()
        )
        return FetchEstimate(
            seriesCount: stored.series.union(recent).count + stored.untriedSeriesCount,
            isUpperBound: stored.untriedSeriesCount > 0,
            storedSampleCount: stored.sampleCount,
            storedSize: stored.size,
            recentSeriesCount: recent.count,
            recentSampleCount: recent.isEmpty
                ? 0 : stored.samplesPerSeries(in: request.range).map { $0 * recent.count }
        )
    }
}

extension StoredEstimate {
    /// The estimated number of samples per series in the part of `range` that follows the last block.
    ///
    /// The estimate assumes that the sample interval is the same as in the blocks.
    fileprivate func samplesPerSeries(in range: TimeRange) -> Int? {
        guard let interval else { return nil }
        let start = max(range.start, end)
        guard range.end > start else { return 0 }
        let samples = (Double(range.end) - Double(start)) / interval
        // Return nil for a billion samples or more, because such a count means that the range extends far beyond the
        // data.
        return samples < 1e9 ? Int(samples.rounded(.up)) : nil
    }
}
