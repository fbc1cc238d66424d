internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension BlockReader {
    /// Exemplars of the matching series, from all blocks that may have some in the range.
    ///
    /// - Parameter limit: The maximum number of exemplars, including duplicates; exceeding it is an error.
    func exemplars(
        _ request: SelectRequest,
        limit: Int,
        hiding rules: DeletionRules = .none,
        memory: MemoryAccount = .unbounded()
    ) async throws -> [SelectedExemplars] {
        guard !request.range.isEmpty else { return [] }
        let seed = TenantSeed(request.tenant)
        var count = 0
        return try await forEachBlock(request.nearExemplars) { block, directory in
            if Task.isCancelled { throw QueryError.cancelled }
            guard directory.hasExemplars else { return [SelectedExemplars]() }
            let pages = memory.part()
            defer { extendLifetime(pages) }
            var selection = BlockSelection(
                directory: directory,
                matchers: request.matchers,
                seed: seed
            )
            let located = LocatedBlock(record: block, directory: directory)
            let labels = demand(in: located, selection.neededPages(_:))
            selection.supply(try await open([labels], pages)[0])
            var exemplars = BlockExemplars(
                directory: directory,
                series: selection.series,
                range: request.range
            )
            while !exemplars.neededPages.isEmpty {
                if Task.isCancelled { throw QueryError.cancelled }
                exemplars.supply(
                    try await open(exemplars.neededPages, of: block, directory, pages)
                )
                guard count + exemplars.count <= limit else {
                    throw QueryError.tooManyExemplars(limit: limit)
                }
            }
            count += exemplars.count
            var found: [SelectedExemplars] = []
            for series in selection.series {
                let all = exemplars.exemplars(of: series)
                guard !all.isEmpty else { continue }
                let place = DeletionRules.Place.block(seen: block.deletionsSeen)
                let stored = SelectedExemplars(labels: series.labels, exemplars: all)
                guard let visible = stored.visible(by: rules, in: place) else { continue }
                try memory.charge(visible.sizeInList)
                found.append(visible)
            }
            return found
        }.flatMap(\.self)
    }

    /// Metadata of metrics from blocks with samples in the range.
    ///
    /// For each metric the entry of the newest block wins.
    func metadata(
        _ request: MetadataRequest,
        in range: TimeRange,
        memory: MemoryAccount = .unbounded()
    ) async throws -> [MetricMetadata] {
        let select = SelectRequest(tenant: request.tenant, matchers: [], range: range)
        var merged: [MetricMetadata] = []
        var charged = 0
        _ = try await forEachBlock(select) { block, directory in
            if Task.isCancelled { throw QueryError.cancelled }
            let part = memory.part()
            defer { extendLifetime(part) }
            let pages = try await open(directory.metadataPagesNeeded, of: block, directory, part)
            let found = directory.metadata(in: pages).filter { entry in
                request.metric.map { entry.name.hasSameBytes(as: $0) } ?? true
            }
            merged = MetricMetadata.merge([merged, found])
            let size = merged.reduce(0) { $0 + $1.sizeInList }
            try memory.charge(max(0, size - charged))
            charged = max(charged, size)
        }
        return merged
    }
}

extension SelectRequest {
    /// The request with its range widened to cover all blocks that may hold its exemplars.
    ///
    /// An exemplar is stored in a block whose samples are close to it in time, so that block may lie outside the
    /// original range.
    var nearExemplars: SelectRequest {
        guard !range.isEmpty else { return self }
        var near = self
        let times = BlockExemplars.times(around: range.start...range.end)
        near.range = TimeRange(start: times.lowerBound, end: times.upperBound)
        return near
    }
}
