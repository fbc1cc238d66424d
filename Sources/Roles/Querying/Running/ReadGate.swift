internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Telemetry
internal import Traffic

/// The result of a read, with warnings about data that it may lack.
package struct ReadAnswer<Value: Sendable>: Sendable {
    package var value: Value
    /// Warnings about lost samples, ingesters that did not answer, and an unavailable store.
    package var warnings: [String]
    /// The memory account of the read, which is held so that the memory stays charged while the response is written.
    var memory: MemoryAccount?

    func map<Other>(_ change: (Value) -> Other) -> ReadAnswer<Other> {
        ReadAnswer<Other>(value: change(value), warnings: warnings, memory: memory)
    }
}

/// Admits the requests to a querier: each waits for its turn, gets a ``TenantRead``, and ends at its deadline.
final class ReadGate: Sendable {
    let settings: QueryingSettings
    let workers: any WorkerPool
    let ledger: MemoryLedger
    let register: QueryRegister
    private let fetcher: Fetcher
    private let evaluationWorkers: any EvaluationWorkers
    private let executor: (any TaskExecutor)?
    private let metrics: QueryingMetrics
    private let queryLimiter: ConcurrencyLimiter
    /// Limits concurrent rule queries separately from client queries, so that neither kind waits for the other.
    private let ruleLimiter: ConcurrencyLimiter
    /// A separate limiter for the query parts that other queriers send.
    ///
    /// If these parts waited behind this querier's own queries, two queriers could end up waiting for each other.
    private let partLimiter: ConcurrencyLimiter
    private let scheduler: Scheduler
    private let deadlines: DeadlineWatch

    /// How long work in `compute` may run before a memory shortage can abort it.
    private static let shortWork = Duration.milliseconds(10)
    /// The maximum number of attempts for a request that is aborted because memory is short.
    ///
    /// Two attempts are not enough, because earlier responses may still hold memory during the second attempt.
    private static let maximumAttempts = 4
    /// Whether the request is being retried because its response did not fit in memory.
    @TaskLocal private static var isRepeated = false

    init(
        _ settings: QueryingSettings,
        fetcher: Fetcher,
        workers: any WorkerPool,
        executor: (any TaskExecutor)?,
        ledger: MemoryLedger,
        use: TenantUse,
        metrics: QueryingMetrics
    ) {
        self.settings = settings
        self.fetcher = fetcher
        self.workers = workers
        self.executor = executor
        self.ledger = ledger
        self.metrics = metrics
        evaluationWorkers = fetcher.blocks.workers
        register = QueryRegister(in: ledger)
        deadlines = DeadlineWatch(clock: fetcher.clock, executor: executor)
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
        scheduler = Scheduler(
            cores: evaluationWorkers.count,
            maximumParked: settings.maximumParked,
            use: use
        )
    }

    /// Runs a request under the concurrency limit, ends it at its deadline, and records it in the querier's metrics.
    ///
    /// The memory that a request needs is not known beforehand. Concurrent requests of a tenant, such as the panels of
    /// a dashboard, may turn out not to fit in memory together. Some of them are then aborted, and are retried one at a
    /// time.
    ///
    /// - Parameters:
    ///   - timeout: The time limit in milliseconds; it can only shorten the time limit of the settings.
    ///   - partial: If given, the answer may lack samples of ingesters that do not answer.
    ///   - isRepeatable: Whether the request may be retried; pass false if the body has side effects.
    func run<Value: Sendable>(
        _ subject: QuerySubject,
        timeout: Int64? = nil,
        partial: PartialAnswer? = nil,
        isRepeatable: Bool = true,
        _ body: @escaping @Sendable (TenantRead) async throws -> Value
    ) async throws -> ReadAnswer<Value> {
        try await traced("query") { span in
            span?.describe(subject)
            try checkMayRead(subject.tenants)
            // The time limit includes waiting for the concurrency limit.
            let limit = min(timeout ?? settings.timeout, settings.timeout)
            var attempt = Attempt(deadline: deadlines.deadline(after: .milliseconds(limit)))
            return try await metrics.measure(subject.measured) {
                while true {
                    do {
                        return try await run(attempt, subject, partial, span, body)
                    } catch let error as MemoryShareExceeded
                        where error.mayFitAlone && isRepeatable
                        && attempt.number < Self.maximumAttempts
                    {
                        attempt = Attempt(
                            number: attempt.number + 1,
                            deadline: attempt.deadline.renewed
                        )
                    }
                }
            }
        }
    }

    /// Runs `respond`, and retries it if the tenant's other requests leave too little memory.
    ///
    /// In a retry, the reads of `respond` do not run at the same time as the tenant's other reads.
    func repeatingIfCrowded<Value>(_ respond: () async throws -> Value) async throws -> Value {
        var attempt = 1
        while true {
            do {
                return try await Self.$isRepeated.withValue(attempt > 1, operation: respond)
            } catch let error as MemoryShortage
                where error.mayFitAlone && attempt < Self.maximumAttempts
            {
                attempt += 1
            }
        }
    }

    /// Warnings that an answer over these time ranges may lack lost samples, or may show deleted ones.
    func lossWarnings(
        for tenants: TenantSet,
        in ranges: [TimeRange],
        isWithoutStore: Bool = false
    ) async -> [String] {
        // Warn if the catalog has not been compared with the bucket yet, whatever the time range. Although the bucket
        // holds only old samples, it also holds deletion requests, which can affect recent samples.
        let doubt = settings.bucketAge == nil ? nil : await settings.bucketDoubt()
        let losses = await settings.losses?
            .warnings(for: tenants.tenants, in: ranges, isWithoutStore: isWithoutStore)
        return [doubt].compactMap(\.self) + (losses ?? [])
    }

    /// Runs work that reads no series in the time slices of a tenant; see ``Querier/compute(for:_:)``.
    func compute<Value: Sendable>(
        for tenant: TenantID,
        isForRule: Bool,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        let scheduled = scheduler.query(of: tenant, isForRule: isForRule, helpers: SerialWorkers())
        let deadline = deadlines.deadline(after: .milliseconds(settings.timeout))
        let ledger = ledger
        return try await withTaskCancellationHandler {
            do {
                return try await scheduled.run(on: workers) {
                    let began = ContinuousClock.now
                    return try work {
                        scheduled.giveWay()
                        try deadline.check()
                        if .now - began > Self.shortWork,
                            let shortage = ledger.shortage(forLargeWorkOf: tenant)
                        {
                            throw Self.error(for: shortage)
                        }
                    }
                }
            } catch {
                throw QueryError.replacingScheduling(error)
            }
        } onCancel: {
            deadline.cancel()
        }
    }

    /// See ``Fetcher/newestSent(by:)``.
    func newestSent(by tenant: TenantID) async throws -> Int64? {
        try await fetcher.newestSent(by: tenant)
    }

    /// - Throws: ``QueryError/limit(_:)`` if the reads of a tenant are blocked.
    private func checkMayRead(_ tenants: TenantSet) throws(QueryError) {
        let blocked = tenants.tenants.first { settings.limits.limits(for: $0).blockReads }
        guard let blocked else { return }
        throw .limit("queries of tenant \(blocked) are blocked (limits.blockReads)")
    }

    private struct Attempt {
        var number = 1
        let deadline: QueryDeadline
    }

    private func run<Value: Sendable>(
        _ attempt: Attempt,
        _ subject: QuerySubject,
        _ partial: PartialAnswer?,
        _ span: TraceSpan?,
        _ body: @escaping @Sendable (TenantRead) async throws -> Value
    ) async throws -> ReadAnswer<Value> {
        let handle = TaskHandle<ReadAnswer<Value>>()
        let read = makeRead(subject, attempt.deadline, partial) { handle.cancel() }
        // For a PromQL query, the rejection rules are applied later, after the expression has been parsed.
        if !subject.hasQuery {
            try read.applyRejections(reading: TimeRange(start: subject.start, end: subject.end))
        }
        let id = register.add(read) { handle.cancel() }
        let task = start(read, isAlone: attempt.number > 1 || Self.isRepeated, body)
        handle.set(task)
        let watched = deadlines.add(read.deadline) { task.cancel() }
        defer {
            deadlines.remove(watched)
            handle.clear()
            if let finished = register.finish(id) {
                span?.describe(finished)
                settings.onFinished(finished)
            }
        }
        var answer = try await Self.result(of: task, read.deadline)
        answer.memory = read.memory
        return answer
    }

    /// - Parameter cancel: Cancels the task of the request.
    private func makeRead(
        _ subject: QuerySubject,
        _ deadline: QueryDeadline,
        _ partial: PartialAnswer?,
        cancel: @escaping @Sendable () -> Void
    ) -> TenantRead {
        // A request for several tenants is charged to the first tenant in the list.
        let tenant = subject.tenants.tenants[0]
        let claim = ledger.claim(of: tenant, for: .queries) { shortage in
            deadline.refuse(Self.error(for: shortage))
            cancel()
        }
        return TenantRead(
            subject,
            deadline,
            scheduler.query(of: tenant, isForRule: subject.isForRule, helpers: evaluationWorkers),
            claim.account(named: "querier.maxQueryMemory", limit: settings.maximumQueryMemory),
            through: self,
            fetcher,
            partial: partial
        )
    }

    /// Starts a separate task, which the deadline can cancel without cancelling the caller.
    ///
    /// The task is enqueued instead of starting immediately on this thread. Otherwise a client that sends one small
    /// query after another would never yield its thread to other clients.
    private func start<Value: Sendable>(
        _ read: TenantRead,
        isAlone: Bool,
        _ body: @escaping @Sendable (TenantRead) async throws -> Value
    ) -> Task<ReadAnswer<Value>, any Error> {
        let (subject, tenant) = (read.subject, read.scheduled.tenant)
        let limiter =
            subject.measured == .part ? partLimiter : subject.isForRule ? ruleLimiter : queryLimiter
        return Task(executorPreference: executor ?? settings.executors(tenant)) {
            let value = try await limiter.run(for: tenant, isAlone: isAlone) {
                read.start()
                // Check the deadline here, because a small read could finish before `DeadlineWatch` wakes.
                try read.check()
                self.metrics.running.increment()
                defer { self.metrics.running.decrement() }
                guard self.settings.bucketAge != nil else { return try await body(read) }
                return try await QueryDeadline.$current.withValue(read.deadline) {
                    try await body(read)
                }
            }
            let warnings = await read.takeWarnings()
            return ReadAnswer(value: value, warnings: warnings)
        }
    }

    private static func result<Value>(
        of task: Task<Value, any Error>,
        _ deadline: QueryDeadline
    ) async throws -> Value {
        try await withTaskCancellationHandler {
            let result = await task.result
            // If the query was refused, cancelled or timed out, report that, regardless of what the task returned.
            if let refusal = deadline.refusal { throw refusal }
            if deadline.wasCancelled || Task.isCancelled { throw QueryError.cancelled }
            if deadline.hasExpired { throw deadline.timeout }
            return try result.mapError(QueryError.replacingScheduling).get()
        } onCancel: {
            deadline.cancel()
            task.cancel()
        }
    }

    /// The error of a request that ends because memory is short.
    private static func error(for shortage: MemoryShortage) -> any Error {
        guard shortage.refusal == .limit, !shortage.mayFitAlone else {
            return MemoryShareExceeded(shortage)
        }
        return QueryError.limit(
            "the process is short of memory (\(shortage.key)), and this is its largest request; "
                + "\(shortage.holdings); ask for fewer series, a shorter range or a longer step"
        )
    }
}

extension QueryError {
    /// Converts an error of the scheduler or of a memory account into a query error; other errors are unchanged.
    fileprivate static func replacingScheduling(_ error: any Error) -> any Error {
        if let error = error as? MemoryLimitExceeded {
            return QueryError.evaluation(.outOfMemory(error))
        }
        if let error = error as? EvaluationError { return QueryError.evaluation(error) }
        if let error = error as? TrafficError { return QueryError.badData(error.description) }
        return switch error as? SchedulingError {
        case .cancelled: QueryError.cancelled
        case .tooManyWaiting(let limit): QueryError.tooManyWaiting(limit: limit)
        case nil: error
        }
    }
}
