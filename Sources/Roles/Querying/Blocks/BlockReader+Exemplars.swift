internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension BlockReader {
    /// Exemplars of the matching series, from all blocks that may have some in the range.
    ///
    /// - Parameter limit: Most exemplars, including duplicates; more are an error.
    func exemplars(
        _ request: SelectRequest,
        limit: Int
    ) async throws -> [SelectedExemplars] {
        guard !request.range.isEmpty else { return [] }
        let seed = TenantSeed(request.tenant)
        var near = request
        let times = BlockExemplars.times(around: request.range.start...request.range.end)
        near.range = TimeRange(start: times.lowerBound, end: times.upperBound)
        var count = 0
        return try await forEachBlock(near) { block, directory in
            if Task.isCancelled { throw QueryError.cancelled }
            guard directory.hasExemplars else { return [SelectedExemplars]() }
            var selection = BlockSelection(
                directory: directory,
                matchers: request.matchers,
                seed: seed
            )
            let located = LocatedBlock(record: block, directory: directory)
            let labels = demand(in: located, selection.neededPages(_:))
            selection.supply(try await open([labels], .unbounded())[0])
            var exemplars = BlockExemplars(
                directory: directory,
                series: selection.series,
                range: request.range
            )
            while !exemplars.neededPages.isEmpty {
                if Task.isCancelled { throw QueryError.cancelled }
                exemplars.supply(
                    try await open(exemplars.neededPages, of: block, directory, .unbounded())
                )
                guard count + exemplars.count <= limit else {
                    throw QueryError.tooManyExemplars(limit: limit)
                }
            }
            count += exemplars.count
            var found: [SelectedExemplars] = []
            for series in selection.series {
                let list = exemplars.exemplars(of: series)
                guard !list.isEmpty else { continue }
                found.append(SelectedExemplars(labels: series.labels, exemplars: list))
            }
            return found
        }.flatMap(\.self)
    }

    /// Metadata of metrics from blocks with samples in the range.
    ///
    /// For each metric the newest block counts.
    func metadata(
        _ request: MetadataRequest,
        in range: TimeRange
    ) async throws -> [MetricMetadata] {
        let select = SelectRequest(tenant: request.tenant, matchers: [], range: range)
        let entries = try await forEachBlock(select) { block, directory in
            if Task.isCancelled { throw QueryError.cancelled }
            let pages = directory.metadataPagesNeeded
            let found = directory.metadata(
                in: try await open(pages, of: block, directory, .unbounded())
            )
            guard let metric = request.metric else { return found }
            return found.filter { $0.name.hasSameBytes(as: metric) }
        }
        return MetricMetadata.merge(entries)
    }
}
