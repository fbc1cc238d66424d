public import ClusterInterface
internal import CoreMetrics
internal import MetricsModel
public import PromQL
internal import Scheduling

/// Answers queries: parses, plans, fetches samples and evaluates.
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
    /// Limits how many queries fetch series at the same time; more would only make each other wait.
    let fetchLimiter: ConcurrencyLimiter
    let scheduler: Scheduler
    let deadlines = DeadlineWatch()
    let resultsCache: ResultsCache
    let register = QueryRegister()
    let metricUse: MetricUse
    let metrics = QueryingMetrics()

    /// - Parameters:
    ///   - nearby: A cache of blocks' bytes on the local disk.
    ///   - deletions: The store of tenants' deletions; nil if there are none.
    ///   - deletionCopy: A copy of the deletions for answers without the store; nil if such answers are not allowed.
    ///   - executor: Where queries run; nil for the executors of the settings.
    ///   - clock: Measures how long slow ingesters are waited for.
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
        memory = MemoryAccount(name: "querier.maxMemory", limit: settings.maximumMemory)
        fetcher = Fetcher(
            directory: directory,
            blocks: BlockReader(
                store: store,
                nearby: nearby,
                cacheSize: settings.cacheSize,
                workers: evaluationWorkers
            ),
            deletions: deletions,
            deletionCopy: deletionCopy,
            clock: clock,
            onGivenUp: { [metrics] in metrics.count(ingestersGivenUp: $0.count) },
            onWithoutStore: { [metrics] in metrics.countAnswerWithoutStore() }
        )
        metricUse = MetricUse(since: settings.now())
        resultsCache = ResultsCache(size: settings.cacheSize / 4)
        let use = settings.use ?? TenantUse(limits: settings.limits)
        queryLimiter = ConcurrencyLimiter(
            count: settings.maximumConcurrent,
            maximumWaiting: settings.maximumWaiting,
            limits: settings.limits,
            use: use,
            waiting: metrics.waiting
        )
        ruleLimiter = ConcurrencyLimiter(
            count: max(4, 2 * evaluationWorkers.count),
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
        try await timed(QuerySubject(request), request.timeout) { running in
            let start = ContinuousClock.now
            let plan = try self.plan(request)
            try self.applyRules(to: request, plan, running)
            self.recordUse(of: plan.selectors.map(\.matchers), running.subject)
            var result =
                request.step > 0
                ? try await self.runRange(request, plan, running)
                : try await self.run(request, plan, running, since: start)
            let read = plan.selectors.map(\.range)
            result.warnings += await self.lossWarnings(for: request.tenants, in: read)
            return result
        }
    }

    /// - Parameter start: When the query was begun.
    func run(
        _ request: QueryRequest,
        _ plan: QueryPlan,
        _ running: RunningQuery,
        since start: ContinuousClock.Instant
    ) async throws -> QueryResult {
        let clock = ContinuousClock()
        // Gives back the bytes of the series at the end; the query may go on with another day.
        let memory = MemoryAccount(name: running.memory.name, limit: .max, parent: running.memory)
        var estimates: [FetchEstimate] = []
        if request.isTraced {
            estimates = try await estimate(plan.selectors, request.tenants, running.check)
        }
        let partial = request.allowsPartial ? PartialAnswer() : nil
        let notes = AnswerNotes()
        let fetcher = fetcher.allowing(partial, notes: notes)
        let fetch = {
            try await self.fetch(plan.selectors, request, fetcher, memory, running.check)
        }
        // Only few queries of rules run, so all of them may fetch.
        let sources =
            request.isForRule
            ? try await fetch()
            : try await fetchLimiter.run(for: running.scheduled.tenant, fetch)
        if notes.lacksIngester { running.noteMissingIngester() }
        running.willRead(sources.reduce(0) { $0 + $1.size })
        try checkSize(
            seriesCount: sources.reduce(0) { $0 + $1.seriesCount },
            sampleCount: running.samples,
            request.tenants
        )
        var recording: EvaluationControl.Recording = []
        if request.countsSteps { recording.insert(.steps) }
        if request.isTraced { recording.insert(.nodes) }
        let (scheduled, deadline) = (running.scheduled, running.deadline)
        let control = EvaluationControl(
            memory: memory,
            recording: recording,
            now: { clock.now - start },
            isCancelled: {
                scheduled.giveWay()
                return deadline.isOver || deadline.wasCancelled
            }
        )
        let prepared = clock.now
        var result = try await evaluate(plan, sources, control, running)
        let end = clock.now
        let queued = running.queued ?? .zero
        let sorting = result.statistics.timings.resultSort
        result.statistics.timings = QueryTimings(
            evalTotal: end - start,
            resultSort: sorting,
            queryPreparation: prepared - start,
            innerEval: end - prepared - sorting,
            execQueue: queued,
            execTotal: queued + (end - start)
        )
        result.warnings = notes.all + (partial?.warnings ?? []) + result.warnings
        result.trace?.tree.estimates = estimates
        if request.isTraced {
            result.trace?.fetches = sources.compactMap { ($0 as? TracedSeries)?.work }
        }
        return result
    }

    private func evaluate(
        _ plan: QueryPlan,
        _ sources: [any SizedSource],
        _ control: EvaluationControl,
        _ running: RunningQuery
    ) async throws -> QueryResult {
        // Evaluating a small answer takes less time than changing threads twice.
        if Self.isSmall(plan, sources) {
            return try Self.evaluate(plan, sources, control, running, SerialWorkers())
        }
        return try await running.scheduled.run(on: workers, size: running.samples) {
            try Self.evaluate(plan, sources, control, running, running.scheduled)
        }
    }

    private static func evaluate(
        _ plan: QueryPlan,
        _ sources: [any SizedSource],
        _ control: EvaluationControl,
        _ running: RunningQuery,
        _ workers: any EvaluationWorkers
    ) throws -> QueryResult {
        do throws(EvaluationError) {
            return try Evaluator.evaluate(
                plan,
                sources: sources,
                control: control,
                workers: workers
            )
        } catch {
            // The evaluator was told to stop; the query knows the reason.
            try running.check()
            throw QueryError.evaluation(error)
        }
    }

    /// Most samples that are evaluated on the thread that fetched them, which takes about half a millisecond.
    private static let smallSize = 16_384

    /// Whether the evaluation will surely be short: one step, few samples, and a text of ordinary length.
    private static func isSmall(_ plan: QueryPlan, _ sources: [any SizedSource]) -> Bool {
        guard plan.parameters.isInstant, plan.text.utf8.count <= 1024, !plan.expression.hasSubquery
        else {
            return false
        }
        return sources.reduce(0) { $0 + $1.size } <= smallSize
    }

    func plan(_ request: QueryRequest) throws -> QueryPlan {
        try plan(try parse(request), request)
    }

    func parse(_ request: QueryRequest) throws -> Expression {
        do {
            return try Parser.parse(request.text, features: request.features.language)
        } catch {
            throw QueryError.parse(error)
        }
    }

    func plan(_ expression: Expression, _ request: QueryRequest) throws -> QueryPlan {
        let parameters = QueryParameters(
            start: request.start,
            end: request.end,
            step: request.step,
            lookbackDelta: lookbackDelta(request),
            defaultSubqueryStep: settings.defaultSubqueryStep,
            features: request.features.evaluation,
            maxSamples: settings.maximumSamples
        )
        do {
            return try QueryPlan(
                expression: expression,
                text: request.text,
                parameters: parameters
            )
        } catch {
            throw QueryError.evaluation(error)
        }
    }

    /// As in Prometheus, 0 and negative values mean the default.
    private func lookbackDelta(_ request: QueryRequest) -> Int64 {
        guard let wanted = request.lookbackDelta, wanted > 0 else { return settings.lookbackDelta }
        return wanted
    }
}
