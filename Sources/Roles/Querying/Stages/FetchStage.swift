internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization
internal import Telemetry
internal import Traffic

/// The fifth stage: the series of all selectors are fetched from ingesters and blocks, and handed to the evaluation.
struct FetchStage: Sendable {
    /// The series of each selector of a query.
    struct Fetched: Sendable {
        let sources: [any SizedSource]
        let summary: FetchSummary
        /// Accounts for the series as long as they are in memory.
        let memory: MemoryAccount
        /// The duration and memory of each selector's fetch, if the query is traced.
        fileprivate let times: [FetchTime]
    }

    /// How long the fetch of a selector took, and the memory account of its series.
    fileprivate struct FetchTime: Sendable {
        let time: Duration
        let memory: MemoryAccount
    }

    let settings: QueryingSettings
    /// Limits how many queries fetch series at the same time; additional fetches would only slow each other down.
    let limiter: ConcurrencyLimiter
    /// A separate limiter for fetches that may wait for a bucket, so that they do not hold up the others.
    private let bucketLimiter: ConcurrencyLimiter
    private let admission: AdmissionStage
    private let evaluation = EvaluationStage()

    init(_ admission: AdmissionStage, cores: Int, use: TenantUse) {
        (self.admission, settings) = (admission, admission.settings)
        limiter = ConcurrencyLimiter(count: max(4, 2 * cores), use: use)
        bucketLimiter = ConcurrencyLimiter(count: max(16, 2 * cores), use: use)
    }

    /// Fetches and evaluates a query in this querier.
    func run(_ query: PlannedQuery) async throws -> QueryResult {
        try await finish(query, try await fetch(query, .all))
    }

    /// Fetches and evaluates a query in this querier; nil if the given selectors turn out to be large.
    func run(_ query: PlannedQuery, unlessLarge selectors: Set<Int>) async throws -> QueryResult? {
        let probe = SizeProbe(limit: settings.largeQuerySize)
        let fetched = try await probe.whileSmall {
            try await fetch(query, .probing(selectors, probe))
        }
        guard let fetched else { return nil }
        return try await finish(query, fetched)
    }

    /// Computes some steps of a query, or its aggregations over some shards.
    ///
    /// The caller must add the fetched series and samples to the query's totals. This method does not add them, because
    /// another querier may compute the same part at the same time, and the part must count only once.
    func compute(_ query: PlannedQuery, _ shards: SeriesShards?) async throws -> PartResult {
        var query = query
        // Bypass the catalog cache. A large query gains nothing from it, and a result that may enter the results cache
        // must be based on the current catalog.
        query.usesCatalogCache = false
        let scope = shards.map {
            FetchScope.shards($0, of: ShardedAggregations(query.plan).selectors)
        }
        let fetched = try await fetch(query, scope ?? .all)
        try query.read.checkSize(
            seriesCount: fetched.summary.seriesCount,
            sampleCount: fetched.summary.sampleCount
        )
        var result = PartResult(fetched: fetched.summary)
        guard shards != nil else {
            result.steps = try await evaluate(query, fetched)
            return result
        }
        result.aggregates = try await traced("evaluate") { _ in
            try await evaluation.aggregate(query, fetched.sources, fetched.memory)
        }
        record([:], fetched, of: query)
        return result
    }

    /// - Parameter aggregates: The partial aggregates of all shards; nil if the sources have all series.
    func evaluate(
        _ query: PlannedQuery,
        _ fetched: Fetched,
        joining aggregates: PartialAggregates? = nil
    ) async throws -> QueryResult {
        var result = try await traced("evaluate") { _ in
            try await evaluation.evaluate(
                query,
                fetched.sources,
                joining: aggregates,
                fetched.memory
            )
        }
        record(result.trace.take()?.nodes ?? [:], fetched, of: query)
        return result
    }

    /// Adds what was fetched for some steps to the query's totals, and checks the totals against the limits.
    func count(_ fetched: FetchSummary, of query: PlannedQuery) throws {
        if fetched.lacksIngester { query.read.noteMissingIngester() }
        query.read.willRead(fetched.sampleCount)
        try query.read.checkSize(seriesCount: fetched.seriesCount, sampleCount: query.read.samples)
    }

    func fetch(_ query: PlannedQuery, _ scope: FetchScope) async throws -> Fetched {
        let (request, memory) = (query.request, query.read.memory.part())
        let options = TenantSelection.Options(
            usesCatalogCache: query.usesCatalogCache,
            notes: AnswerNotes(),
            partial: request.allowsPartial ? PartialAnswer() : nil
        )
        let mayBeMoved = settings.bucketAge.map { age in
            query.plan.selectors.contains { $0.range.start < settings.now() - age }
        }
        let limiter = mayBeMoved == true ? bucketLimiter : limiter
        let fetch = { try await self.fetchAll(query, scope, options, memory) }
        // Rule queries skip the limiter, because only a few run at a time. Queries for a `TrafficMetric` skip it too,
        // because they compute between their fetches and would hold the limiter for all that time.
        let found =
            request.isForRule || query.plan.countsTraffic
            ? try await fetch() : try await limiter.run(for: query.read.scheduled.tenant, fetch)
        let sources = found.map(\.source)
        var summary = FetchSummary(
            seriesCount: sources.reduce(0) { $0 + $1.seriesCount },
            sampleCount: sources.reduce(0) { $0 + $1.size },
            warnings: (options.notes?.all ?? []) + (options.partial?.warnings ?? []),
            lacksIngester: options.notes?.lacksIngester ?? false
        )
        for case let counted as CountedTraffic in sources {
            summary.add(FetchSummary(warnings: counted.warnings))
        }
        if request.isForRule, query.plan.passesOnDeltas(of: sources) {
            summary.warnings.append(TenantQuerier.recordedDeltas)
        }
        return Fetched(
            sources: sources,
            summary: summary,
            memory: memory,
            times: found.compactMap(\.time)
        )
    }

    private typealias Source = (source: any SizedSource, time: FetchTime?)

    private func finish(_ query: PlannedQuery, _ fetched: Fetched) async throws -> QueryResult {
        try count(fetched.summary, of: query)
        var result = try await evaluate(query, fetched)
        result.warnings = fetched.summary.warnings + result.warnings
        return result
    }

    /// Fetches the series of all selectors at the same time.
    private func fetchAll(
        _ query: PlannedQuery,
        _ scope: FetchScope,
        _ options: TenantSelection.Options,
        _ memory: MemoryAccount
    ) async throws -> [Source] {
        let selectors = query.plan.selectors
        @Sendable func source(_ index: Int) async throws -> Source {
            let (start, memory) = (
                ContinuousClock.now, query.request.isTraced ? memory.part() : memory
            )
            var source: any SizedSource = FederatedSeries([])
            if let shards = scope.shards(of: index) {
                var options = options
                options.shards = shards
                // Use no summaries if samples are counted per step, because that needs the timestamp of each sample.
                options.summaryUse = query.request.countsSteps ? nil : selectors[index].summaryUse
                options.probe = scope.probe(of: index)
                source = try await fetch(selectors[index], query.read, options, memory)
            }
            guard query.request.isTraced else { return (source, nil) }
            let time = FetchTime(time: .now - start, memory: memory)
            return (
                source is CountedGroups || source is CountedTraffic ? source : TracedSeries(source),
                time
            )
        }
        if selectors.count == 1 { return [try await source(0)] }
        return try await withThrowingTaskGroup(of: (Int, Source).self) { group in
            for index in selectors.indices {
                group.addTask {
                    let found = try await source(index)
                    return (index, found)
                }
            }
            var sources: [Int: Source] = [:]
            for try await (index, source) in group { sources[index] = source }
            return selectors.indices.compactMap { sources[$0] }
        }
    }

    /// Fetches the series of one selector, or only their counts if the query needs nothing else.
    private func fetch(
        _ selector: PlannedSelector,
        _ read: TenantRead,
        _ options: TenantSelection.Options,
        _ memory: MemoryAccount
    ) async throws -> any SizedSource {
        try await traced("fetch") { span in
            span?.set("engram.selector", selector.matchers.selectorText)
            if let metric = TrafficMetric(selector.matchers) {
                let storage = TrafficRead(
                    read: read,
                    admission: admission,
                    memory: memory,
                    options: options
                )
                let (series, warnings) = try await metric.series(for: selector, from: storage)
                return CountedTraffic(series: series, warnings: warnings)
            }
            let selections = try read.selections(selector.matchers, in: selector.range)
            let source: any SizedSource
            if let labels = selector.countedBy, let selection = selections.first,
                let groups = try await groupCounts(of: selection, by: labels, options, memory)
            {
                source = CountedGroups(groups.map { ($0.labels, $0.count) }, of: selector)
            } else {
                source = try await samples(of: selections, selector.matchers, read, options, memory)
            }
            span?.set("engram.series", source.seriesCount)
            return source
        }
    }

    /// Counts series without reading their samples; nil if that is not possible.
    ///
    /// Series that differ only in their `__sender__` label must count as one series. Ingesters count them separately,
    /// so the counts are usable only if no series has that label.
    private func groupCounts(
        of selection: TenantSelection,
        by labels: [String],
        _ options: TenantSelection.Options,
        _ memory: MemoryAccount
    ) async throws -> [GroupCount]? {
        // Group by `__sender__` too, to find out whether any series has that label. Ingesters group by at most two
        // labels, so if the query already needs two, ask for the values of `__sender__` in a second request.
        let hasRoom = labels.count < 2
        guard
            let groups = try await selection.groupCounts(
                by: hasRoom ? (labels + [Labels.sender]).distinctByBytes() : labels,
                fewestInBlocks: settings.fewestCounted,
                options,
                memory: memory
            ), groups.allSatisfy({ $0.labels.value(of: Labels.sender) == nil })
        else { return nil }
        if hasRoom { return groups }
        do {
            return try await selection.labelValues(Labels.sender).isEmpty ? groups : nil
        } catch QueryError.unavailable, QueryError.storeAway, is StoreError {
            // Return nil, so that the caller reads the samples instead. Unlike this request, a read of samples can work
            // while the store is unavailable, or return a partial result.
            return nil
        }
    }

    /// Fetches series, and joins the series that differ only in their `__sender__` label.
    private func samples(
        of selections: [TenantSelection],
        _ matchers: [LabelMatcher],
        _ read: TenantRead,
        _ options: TenantSelection.Options,
        _ memory: MemoryAccount
    ) async throws -> any SizedSource {
        var source = try await selections.samples(options, memory: memory)
        guard JoinedSenders.areNeeded(for: source, matchers) else { return source }
        guard options.shards == .all else {
            throw QueryError.evaluation(.notShardable("senders of a series are in several shards"))
        }
        if source.hasSummaries {
            var options = options
            (options.summaryUse, options.probe) = (nil, nil)
            source = try await selections.samples(options, memory: memory)
        }
        return try await read.compute(size: source.size) { [source] in
            try JoinedSenders(source, of: read.tenants.tenants[0], memory: memory) {
                try read.check()
            }
        }
    }

    /// Adds an evaluation to the trace of its query.
    private func record(
        _ nodes: [SourceRange: QueryTrace.NodeWork],
        _ fetched: Fetched,
        of query: PlannedQuery
    ) {
        guard query.request.isTraced else { return }
        let work = zip(fetched.sources, fetched.times).map { source, fetch in
            QueryTrace.FetchWork(
                seriesCount: source.seriesCount,
                samplesRead: (source as? TracedSeries)?.samplesRead ?? 0,
                size: fetch.memory.peak,
                time: fetch.time
            )
        }
        let counted = fetched.sources.indices.filter { fetched.sources[$0] is CountedGroups }
        query.read.trace.withLock { trace in
            trace?.add(nodes: nodes, fetches: work)
            trace?.execution.countedFetches.formUnion(counted)
        }
    }
}

extension [TenantSelection] {
    /// The series of all tenants as one source.
    func samples(
        _ options: TenantSelection.Options? = nil,
        memory: MemoryAccount
    ) async throws -> any SizedSource {
        var fetched: [FetchedSeries] = []
        for selection in self {
            fetched.append(try await selection.samples(options, memory: memory))
        }
        return fetched.count == 1 ? fetched[0] : FederatedSeries(fetched)
    }
}
