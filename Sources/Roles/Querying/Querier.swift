public import ClusterInterface
public import MetricsModel
public import PromQL
internal import Scheduling
internal import Synchronization

/// Answers PromQL queries and all other read requests of tenants.
///
/// Each request passes the ``ReadGate``. A query then passes the stages in the folder `Stages`: admission, results
/// cache, split by day, shards, fetch and evaluation. Each stage calls the next one, either for the whole query or for
/// parts of it.
public final class Querier: Sendable {
    package let settings: QueryingSettings
    let gate: ReadGate
    let admission: AdmissionStage
    private let stages: ResultsCacheStage
    private let fetch: FetchStage
    package let seriesReader: SeriesReader
    package let storage: StorageReader

    /// - Parameters:
    ///   - nearby: A cache of blocks' bytes on the local disk.
    ///   - deletions: The store of tenants' deletions; nil if there are none.
    ///   - deletionCopy: A copy of the deletions, used while the store is unavailable; nil if queries may not be
    ///     answered without the store.
    ///   - executor: Where queries run; nil for the executors of the settings.
    ///   - clock: Measures the time limits of queries, and how long slow ingesters are waited for.
    public init(
        settings: QueryingSettings,
        directory: any IngesterDirectory,
        store: any BlockStore,
        nearby: (any BlockBytesCache)? = nil,
        deletions: (any DeletionStore)? = nil,
        deletionCopy: DeletionCopy? = nil,
        workers: any WorkerPool,
        evaluationWorkers: any EvaluationWorkers = SerialWorkers(),
        executor: (any TaskExecutor)? = nil,
        clock: any Clock<Duration> = ContinuousClock()
    ) {
        self.settings = settings
        let ledger = settings.ledger ?? MemoryLedger(limits: settings.limits)
        ledger.setLimit(settings.maximumMemory, key: "querier.maxMemory", for: .queries)
        let (use, metrics) = (settings.use ?? TenantUse(limits: settings.limits), QueryingMetrics())
        let fetcher = Fetcher(
            directory: directory,
            blocks: BlockReader(
                store: store,
                nearby: nearby,
                cacheSize: settings.cacheSize,
                workers: evaluationWorkers,
                stepSize: min(settings.maximumQueryMemory, settings.maximumMemory) / 16,
                ledger: ledger
            ),
            senders: SenderChoice(zone: settings.zone, clock: clock),
            catalogCache: settings.catalogCacheTime > .zero
                ? CatalogCache(
                    lifetime: settings.catalogCacheTime,
                    size: max(settings.cacheSize / 16, 1 << 20),
                    clock: clock,
                    in: ledger
                ) : nil,
            deletions: deletions,
            deletionCopy: deletionCopy,
            retention: settings.retention,
            retentionStore: settings.retentionStore,
            removalHistories: settings.retentionStore.map {
                RemovalHistoryCache($0, losses: settings.losses, clock: clock, in: ledger)
            },
            clock: clock,
            now: { deletionCopy?.clock.wallClock ?? settings.now() },
            storeRevision: { settings.losses?.revision() ?? 0 },
            awaitStoreCheck: settings.awaitStoreCheck,
            onGivenUp: { metrics.count(ingestersGivenUp: $0.count) },
            onFetchedAgain: { metrics.count(seriesFetchedAgain: $0) },
            onWithoutStore: { metrics.countAnswerWithoutStore() }
        )
        gate = ReadGate(
            settings,
            fetcher: fetcher,
            workers: workers,
            executor: executor,
            ledger: ledger,
            use: use,
            metrics: metrics
        )
        let metricUse = MetricUse(
            since: settings.now(),
            maximumSize: max(settings.cacheSize / 16, 2 << 20),
            in: ledger
        )
        admission = AdmissionStage(settings: settings, metricUse: metricUse)
        fetch = FetchStage(admission, cores: evaluationWorkers.count, use: use)
        let shards = ShardStage(fetch: fetch, metrics: metrics, clock: clock)
        stages = ResultsCacheStage(
            SplitStage(shards: shards, cores: evaluationWorkers.count),
            in: ledger
        )
        seriesReader = SeriesReader(gate: gate, admission: admission, limiter: fetch.limiter)
        storage = StorageReader(
            gate: gate,
            metricSizes: MetricSizeCache(limit: settings.cacheSize / 16, in: ledger)
        )
    }

    /// The client through which other queriers hand parts of their queries to this one.
    package var partTaker: some QuerierClient {
        PartTaker(gate: gate, admission: admission, fetch: fetch)
    }

    // MARK: Queries

    /// Runs one PromQL query.
    ///
    /// - Throws: ``QueryError``.
    public func query(_ request: QueryRequest) async throws -> QueryResult {
        try await gate.run(QuerySubject(request), timeout: request.timeout) {
            try await self.run(request, $0)
        }.value
    }

    /// Runs one PromQL query and writes its response, whose memory is charged to the query.
    ///
    /// - Parameters:
    ///   - size: Returns the approximate number of bytes that the result and its response take.
    ///   - write: Builds the response from the result. It must call its `check` argument often; see
    ///     ``compute(for:_:)``.
    package func query<Response: Sendable>(
        _ request: QueryRequest,
        size: @escaping @Sendable (QueryResult) -> Int,
        write: @escaping @Sendable (QueryResult, _ check: () throws -> Void) throws -> Response
    ) async throws -> Response {
        try await gate.run(QuerySubject(request), timeout: request.timeout) { read in
            let result = try await self.run(request, read)
            let size = size(result)
            guard size > Self.smallResponseSize else { return try write(result, read.check) }
            try read.memory.charge(max(0, size - read.memory.current))
            return try await read.compute { try write(result, read.giveWay) }
        }.value
    }

    /// How a query would be evaluated and approximately how much it would read.
    ///
    /// No sample is read.
    ///
    /// - Throws: ``QueryError``.
    public func explain(_ request: QueryRequest) async throws -> PlanTree {
        try await gate.run(QuerySubject(request), timeout: request.timeout) { read in
            try await self.estimatedTree(of: try self.admission.plan(request, read), read)
        }.value
    }

    /// The largest response that is written without switching threads, in bytes; writing it takes about a millisecond.
    private static let smallResponseSize = 512 << 10

    private func run(_ request: QueryRequest, _ read: TenantRead) async throws -> QueryResult {
        let query = try admission.admit(request, read)
        if request.isTraced {
            let tree = try Self.tree(of: query.plan)
            read.trace.withLock { $0 = QueryTrace(tree: tree) }
        }
        var result = try await stages.run(query)
        if request.isTraced {
            result.trace = read.trace.withLock { $0 }
            // Estimate after the query has run, so that the estimate does not warm the caches for the query.
            result.trace?.tree = try await self.estimatedTree(of: query.plan, read)
        }
        result.warnings += await read.takeWarnings(after: result.warnings)
        return result
    }

    /// The maximum ``PlanTree/textSize`` of a plan that is explained or traced.
    private static let maximumPlanSize = 8 << 20

    private static func tree(of plan: QueryPlan) throws(QueryError) -> PlanTree {
        let tree = plan.tree
        guard tree.textSize <= maximumPlanSize else {
            throw .limit(
                "the plan of this query has more than \(maximumPlanSize) bytes, so it cannot be explained or traced"
            )
        }
        return tree
    }

    /// The plan with an estimate of what each fetch would read.
    private func estimatedTree(
        of plan: QueryPlan,
        _ read: TenantRead
    ) async throws -> PlanTree {
        var tree = try Self.tree(of: plan)
        // If the access token hides some series, read label pages without a size limit. With a limit, the estimate
        // would skip a block's label pages if they are too large, and would count all series of the matching metrics
        // instead. That count would include the hidden series.
        let limit =
            read.tenants.visible.isEmpty ? admission.settings.maximumEstimateLabelSize : .max
        for selector in plan.selectors {
            var estimate = FetchEstimate()
            for selection in try read.selections(selector.matchers, in: selector.range) {
                try read.check()
                estimate = try await estimate + selection.estimate(maximumLabelSize: limit)
            }
            tree.estimates.append(estimate)
        }
        return tree
    }

    // MARK: Requests that run or have ended

    /// The requests of all tenants that run or wait, the oldest first.
    public var activeQueries: [ActiveQuery] { gate.register.active }

    /// Cancels a request if `isAllowed` accepts its tenants.
    ///
    /// - Returns: Whether there was such a request.
    public func cancel(_ id: Int, if isAllowed: (TenantSet) -> Bool) -> Bool {
        gate.register.cancel(id, if: isAllowed)
    }

    /// The costs of recent requests by query text, the most expensive first.
    public func costs(where isShown: (TenantSet) -> Bool) -> [QueryCost] {
        gate.register.costs(where: isShown)
    }

    /// Runs long work on a response, such as encoding it, and charges the time to the tenant's share of the scheduler.
    ///
    /// - Parameter work: Must call `check` often. `check` yields to other queries, and throws after the query timeout
    ///   or if the caller was cancelled.
    public func compute<Value: Sendable>(
        for tenant: TenantID,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        try await gate.compute(for: tenant, isForRule: false, work)
    }

    /// Reports when queries and remote reads last asked this querier for each metric of the tenants.
    ///
    /// - Parameter names: The metric names to test against the regular expressions that earlier requests have used to
    ///   select metrics.
    package func metricUses(of tenants: TenantSet, _ names: [String]) async throws -> MetricUses {
        try await compute(for: tenants.tenants[0]) { [admission] check in
            try admission.metricUse.uses(of: tenants.tenants, names, check: check)
        }
    }

    /// Warnings about lost samples for an answer that has read these time ranges.
    public func lossWarnings(for tenants: TenantSet, in ranges: [TimeRange]) async -> [String] {
        await gate.lossWarnings(for: tenants, in: ranges)
    }

    /// The warning that `max_query_lookback` hides samples.
    ///
    /// It contains no timestamp, so that all reads of one request produce exactly the same text.
    package static func warning(aboutLookback milliseconds: Int64) -> String {
        "max_query_lookback hides the samples older than \(DurationText.text(milliseconds: milliseconds))"
    }

    /// Runs `respond`, and retries it if the tenant's other requests leave too little memory.
    ///
    /// In a retry, the reads of `respond` do not run at the same time as the tenant's other reads.
    package func repeatingIfCrowded<Value>(
        _ respond: () async throws -> Value
    ) async throws -> Value {
        try await gate.repeatingIfCrowded(respond)
    }

    /// The shortest retention of the tenants, in milliseconds; nil if all keep their samples forever.
    package func retention(of tenants: TenantSet) -> Int64? {
        tenants.tenants.compactMap(settings.retention.duration).min()
    }
}
