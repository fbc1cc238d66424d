internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization

/// The second stage: takes the cached steps of a range query from the results cache, and evaluates only the other
/// steps.
struct ResultsCacheStage: Sendable {
    private let split: SplitStage
    private let resultsCache: ResultsCache
    private let limitChanges: LimitChanges

    init(_ split: SplitStage, in ledger: MemoryLedger) {
        self.split = split
        resultsCache = ResultsCache(size: split.shards.settings.cacheSize / 4, in: ledger)
        limitChanges = LimitChanges(of: split.shards.settings.limits)
    }

    private var settings: QueryingSettings { split.shards.settings }

    func run(_ query: PlannedQuery) async throws -> QueryResult {
        if query.isDivisible, query.request.usesKeptResults,
            let result = try await joinWithCached(query)
        {
            return result
        }
        return try await split.run(query)
    }

    /// Joins cached results with newly evaluated steps, and caches the new steps; nil if the cache cannot serve this
    /// query.
    private func joinWithCached(_ query: PlannedQuery) async throws -> QueryResult? {
        let (request, read, memory) = (query.request, query.read, query.read.memory.part())
        let changeCount = limitChanges.count
        let pieces = StepPieces.cached(start: request.start, end: request.end, step: request.step)
        guard let pieces = pieces?.pieces, let keys = try await keys(of: pieces, query)
        else { return nil }
        let known = zip(pieces, keys).map { piece, key in
            key.flatMap { resultsCache.result(for: $0, piece) }
        }
        let newKeys = zip(known, keys).map { $0 == nil ? $1 : nil }
        let missingEnd = (known.lastIndex { $0 == nil } ?? -1) + 1
        var joined = JoinedResult()
        var (number, cachedCount) = (0, 0)
        while number < pieces.count {
            try read.check()
            if let result = known[number] {
                joined.add(result, within: request.start...request.end)
                let steps = pieces[number].steps
                cachedCount += Int((steps.upperBound - steps.lowerBound) / request.step) + 1
                number += 1
            } else {
                // Evaluate at most two ranges of steps, because each evaluation may read a whole day's blocks. One
                // range covers the pieces before the first cached piece. The other runs from the next uncached piece to
                // the last uncached piece, and includes any cached pieces in between.
                let isStart = number == 0
                let next = isStart ? known.firstIndex { $0 != nil } ?? pieces.count : missingEnd
                let steps = pieces[number].steps.lowerBound...pieces[next - 1].steps.upperBound
                var uncached = try query.part(steps)
                // Bypass the catalog cache if the result will enter the results cache. The result's cache key contains
                // a sample version, and the result must not be based on a catalog that is older than that version.
                uncached.usesCatalogCache = newKeys[number..<next].allSatisfy { $0 == nil }
                let result = try await split.run(uncached)
                if limitChanges.count == changeCount {
                    try keep(result, of: query, pieces[number..<next], newKeys[number..<next])
                }
                guard next - number < pieces.count else { return result }
                joined.add(result)
                number = next
            }
            try joined.check(maximumCount: settings.maximumSamples, memory)
        }
        guard joined.hasCertainInfos else { return nil }
        read.trace.withLock { [cachedCount] in $0?.execution.cachedStepCount = cachedCount }
        return joined.finish()
    }

    /// Caches the result of some pieces, unless it may lack samples.
    private func keep(
        _ result: QueryResult,
        of query: PlannedQuery,
        _ pieces: ArraySlice<StepPieces.Piece>,
        _ keys: ArraySlice<ResultsCache.Key?>
    ) throws {
        // Throw if the read was cancelled. Cancellation interrupts the matchers, which then select nothing, so the
        // result may be wrong and must not be cached.
        try query.read.check()
        // A result with warnings is not cached, because it may have been computed while the store was unavailable.
        guard result.warnings.isEmpty, !query.read.lacksIngester,
            case .matrix(let series) = result.value, let first = pieces.first,
            let last = pieces.last
        else { return }
        let steps = first.steps.lowerBound...last.steps.upperBound
        let part = PartialResult(
            series: series,
            infos: result.infos,
            steps: steps,
            evaluated: steps
        )
        // Do not cache pieces whose samples expired during the evaluation. If the retention were extended later, these
        // samples would be visible again, but the cached result would lack them.
        let retention = retentionView(of: query)
        let keys = keys.map { key in
            key.flatMap { retention.expired(in: $0.samples) == $0.expired ? $0 : nil }
        }
        resultsCache.insert(part, pieces, keys)
    }

    /// The cache key of each piece, or nil in place of the key if that piece cannot be cached.
    ///
    /// - Returns: nil if no piece can be cached.
    private func keys(
        of pieces: [StepPieces.Piece],
        _ query: PlannedQuery
    ) async throws -> [ResultsCache.Key?]? {
        let request = query.request
        // Each selector must name exactly one metric. Otherwise a function that drops the metric name, such as `rate`,
        // can give two series the same labels. PromQL treats that as an error even if the two series have no step in
        // common. The error would go unnoticed if the series were in separately cached pieces.
        guard !request.tenants.isFederated, request.tenants.visible.isEmpty,
            query.plan.selectors.allSatisfy({ $0.matchers.contains(where: \.isName) })
        else { return nil }
        let tenant = request.tenants.tenants[0]
        let ranges = try pieces.map { piece in
            let selectors = try query.part(piece.whole).plan.selectors
            return selectors.reduce(selectors[0].range) { $0.union($1.range) }
        }
        let range = ranges.reduce(ranges[0]) { $0.union($1) }
        guard let version = try await query.read.storedSelections([], in: range).first?.version()
        else {
            return nil
        }
        let retention = retentionView(of: query)
        let storeRevision = settings.losses?.revision() ?? 0
        let keys = zip(pieces, ranges).map { piece, range -> ResultsCache.Key? in
            guard let expired = retention.expired(in: range), let part = version.part(range) else {
                return nil
            }
            return ResultsCache.Key(
                tenant: tenant,
                text: ByteString(request.text),
                features: request.features,
                lookbackDelta: request.lookbackDelta,
                steps: piece.whole,
                step: request.step,
                samples: range,
                version: part,
                storeRevision: storeRevision,
                expired: expired
            )
        }
        return keys.contains { $0 != nil } ? keys : nil
    }

    private func retentionView(of query: PlannedQuery) -> RetentionView {
        RetentionView(
            settings.retention,
            of: query.request.tenants.tenants[0],
            selectors: query.plan.selectors.map(\.matchers)
        )
    }
}

extension LabelMatcher {
    /// Whether the matcher selects exactly one metric name.
    fileprivate var isName: Bool { name == Labels.metricName && operation == .equal }
}
