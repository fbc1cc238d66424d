public import ClusterInterface
internal import CoreMetrics
internal import MetricsModel
public import PromQL
internal import Scheduling

/// Answers queries.
///
/// A query passes the stages in the folder `Stages`; each calls the next for all of the query or for parts of it:
/// admission, results cache, split by day, fetch, evaluation.
public final class Querier: Sendable {
    package let settings: QueryingSettings
    let fetcher: Fetcher
    let workers: any WorkerPool
    let evaluationWorkers: any EvaluationWorkers
    let executor: (any TaskExecutor)?
    /// Memory of all queries together.
    let memory: MemoryAccount
    let queryLimiter: ConcurrencyLimiter
    /// Limits how many queries of rules run at the same time, apart from those of clients, so that neither wait for the
    /// others.
    let ruleLimiter: ConcurrencyLimiter
    /// The same for parts of the queries of other queriers, whose own queries may wait for this one.
    let partLimiter: ConcurrencyLimiter
    /// Limits how many queries fetch series at the same time; more would only make each other wait.
    let fetchLimiter: ConcurrencyLimiter
    /// The same for fetches that may wait for a bucket; others must not wait for them.
    let bucketFetchLimiter: ConcurrencyLimiter
    let scheduler: Scheduler
    let deadlines: DeadlineWatch
    let resultsCache: ResultsCache
    let limitChanges: LimitChanges
    let metricSizes: MetricSizeCache
    let register = QueryRegister()
    let metricUse: MetricUse
    let metrics = QueryingMetrics()

    /// - Parameters:
    ///   - nearby: A cache of blocks' bytes on the local disk.
    ///   - deletions: The store of tenants' deletions; nil if there are none.
    ///   - deletionCopy: A copy of the deletions for answers without the store; nil if such answers are not allowed.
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
        self.workers = workers
        self.evaluationWorkers = evaluationWorkers
        self.executor = executor
        deadlines = DeadlineWatch(clock: clock, executor: executor)
        memory = MemoryAccount(name: "querier.maxMemory", limit: settings.maximumMemory)
        fetcher = Fetcher(
            directory: directory,
            blocks: BlockReader(
                store: store,
                nearby: nearby,
                cacheSize: settings.cacheSize,
                workers: evaluationWorkers
            ),
            senders: SenderChoice(zone: settings.zone, clock: clock),
            catalogCache: settings.catalogCacheTime > .zero
                ? CatalogCache(lifetime: settings.catalogCacheTime, clock: clock) : nil,
            deletions: deletions,
            deletionCopy: deletionCopy,
            retention: settings.retention,
            retentionStore: settings.retentionStore,
            clock: clock,
            now: { deletionCopy?.clock.wallClock ?? settings.now() },
            storeRevision: { settings.losses?.revision() ?? 0 },
            awaitStoreCheck: settings.awaitStoreCheck,
            onGivenUp: { [metrics] in metrics.count(ingestersGivenUp: $0.count) },
            onFetchedAgain: { [metrics] in metrics.count(seriesFetchedAgain: $0) },
            onWithoutStore: { [metrics] in metrics.countAnswerWithoutStore() }
        )
        metricUse = MetricUse(since: settings.now())
        resultsCache = ResultsCache(size: settings.cacheSize / 4)
        limitChanges = LimitChanges(of: settings.limits)
        metricSizes = MetricSizeCache(limit: settings.cacheSize / 16)
        let use = settings.use ?? TenantUse(limits: settings.limits)
        queryLimiter = ConcurrencyLimiter(
            count: settings.maximumConcurrent,
            maximumWaiting: settings.maximumWaiting,
            limits: settings.limits,
            use: use,
            waiting: metrics.waiting
        )
        partLimiter = ConcurrencyLimiter(
            count: settings.maximumConcurrent,
            maximumWaiting: settings.maximumWaiting,
            limits: settings.limits,
            use: use
        )
        ruleLimiter = ConcurrencyLimiter(
            count: max(4, 2 * evaluationWorkers.count),
            use: use
        )
        bucketFetchLimiter = ConcurrencyLimiter(
            count: max(16, 2 * evaluationWorkers.count),
            use: use
        )
        fetchLimiter = ConcurrencyLimiter(
            count: max(4, 2 * evaluationWorkers.count),
            use: use
        )
        scheduler = Scheduler(
            cores: evaluationWorkers.count,
            maximumParked: settings.maximumParked,
            use: use
        )
    }

    /// Runs one PromQL query.
    ///
    /// - Throws: ``QueryError``.
    public func query(_ request: QueryRequest) async throws -> QueryResult {
        try await timed(QuerySubject(request), request.timeout) { try await self.run(request, $0) }
    }

    /// Runs one PromQL query and writes its response, whose memory counts as that of the query.
    ///
    /// - Parameters:
    ///   - size: About how many bytes the result and its response take.
    ///   - write: Calls its second argument often; see ``compute(for:_:)``.
    package func query<Response: Sendable>(
        _ request: QueryRequest,
        size: @escaping @Sendable (QueryResult) -> Int,
        write: @escaping @Sendable (QueryResult, _ check: () throws -> Void) throws -> Response
    ) async throws -> Response {
        try await timed(QuerySubject(request), request.timeout) { running in
            let result = try await self.run(request, running)
            let size = size(result)
            guard size > Self.smallResponseSize else { return try write(result, running.check) }
            try running.memory.charge(max(0, size - running.memory.current))
            return try await running.scheduled.run(on: self.workers) {
                try write(result) {
                    running.scheduled.giveWay()
                    try running.check()
                }
            }
        }
    }

    /// Changing threads takes longer than writing a response of so many bytes, which is about a millisecond.
    private static let smallResponseSize = 512 << 10

    private func run(_ request: QueryRequest, _ running: RunningQuery) async throws -> QueryResult {
        let query = try admit(request, running)
        var result = try await answerFromCache(query)
        let read = query.plan.selectors.map(\.range)
        result.warnings += await lossWarnings(for: request.tenants, in: read)
        return result
    }
}
