internal import ClusterInterface
internal import CoreMetrics
public import MetricsModel
internal import PromQL
internal import Scheduling
internal import Telemetry

/// The requests that run, wait or have ended.
extension Querier {
    /// The requests of all tenants that run or wait, the oldest first.
    public var activeQueries: [ActiveQuery] { register.active }

    /// Ends a request, if the caller may.
    ///
    /// - Returns: Whether there was such a request.
    public func cancel(_ id: Int, if isAllowed: (TenantSet) -> Bool) -> Bool {
        register.cancel(id, if: isAllowed)
    }

    /// Ends the largest request, because the process is short of memory.
    package func endLargestRequest() { register.endLargest(with: Self.shortage) }

    private static let shortage = QueryError.limit(
        "the process is short of memory (process.memory), and this is its largest request; "
            + "ask for fewer series, a shorter range or a longer step"
    )

    /// What the last requests cost, the most expensive texts first.
    public func costs(where isShown: (TenantSet) -> Bool) -> [QueryCost] {
        register.costs(where: isShown)
    }

    /// Runs long work on an answer, such as writing it, in the time slices of the tenant.
    ///
    /// - Parameter work: Calls its argument often, which lets others go first, and throws when the work has to end: after
    ///   the time of a query, or because the caller was cancelled.
    public func compute<Value: Sendable>(
        for tenant: TenantID,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        try await compute(for: tenant, isForRule: false, work)
    }

    func compute<Value: Sendable>(
        for tenant: TenantID,
        isForRule: Bool,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        let scheduled = scheduler.query(of: tenant, isForRule: isForRule, helpers: SerialWorkers())
        let deadline = deadlines.deadline(after: .milliseconds(settings.timeout))
        let isMemoryShort = settings.isMemoryShort
        return try await withTaskCancellationHandler {
            do {
                return try await scheduled.run(on: workers) {
                    let began = ContinuousClock.now
                    return try work {
                        scheduled.giveWay()
                        try deadline.check()
                        if isMemoryShort(), .now - began > Self.shortWork { throw Self.shortage }
                    }
                }
            } catch {
                throw QueryError.replacingScheduling(error)
            }
        } onCancel: {
            deadline.cancel()
        }
    }

    /// Runs a query under the concurrency limit, ends it at its deadline, and counts it.
    func timed<Value: Sendable>(
        _ subject: QuerySubject,
        _ timeout: Int64? = nil,
        _ body: @escaping @Sendable (RunningQuery) async throws -> Value
    ) async throws -> Value {
        try await traced("query") { span in
            span?.describe(subject)
            return try await timed(subject, timeout, in: span, body)
        }
    }

    private func timed<Value: Sendable>(
        _ subject: QuerySubject,
        _ timeout: Int64?,
        in span: TraceSpan?,
        _ body: @escaping @Sendable (RunningQuery) async throws -> Value
    ) async throws -> Value {
        try checkMayRead(subject.tenants)
        let limit = min(timeout ?? settings.timeout, settings.timeout)
        // The time limit includes waiting for the concurrency limit.
        let deadline = deadlines.deadline(after: .milliseconds(limit))
        // Whoever asks for the data of several tenants is counted as the first of them.
        let tenant = subject.tenants.tenants[0]
        let running = RunningQuery(
            subject,
            deadline,
            scheduler.query(of: tenant, isForRule: subject.isForRule, helpers: evaluationWorkers),
            MemoryAccount(
                name: "querier.maxQueryMemory",
                limit: settings.maximumQueryMemory,
                parent: memory
            ) { [register, settings] in
                register.makeRoom(for: deadline, limit: settings.maximumMemory) {
                    settings.limits.limits(for: $0).tenantWeight
                }
            }
        )
        // Those with a query have to be parsed first.
        if !subject.hasQuery {
            try applyRules(to: running, reading: TimeRange(start: subject.start, end: subject.end))
        }
        // Before the query begins: it is found in the register when it needs memory.
        let handle = TaskHandle<Value>()
        let id = register.add(running) { handle.cancel() }
        // A separate task, which the deadline can cancel without cancelling the caller.
        // It does not start immediately: a client that sends one small query after the other would never leave its thread
        // to other clients.
        let limiter =
            subject.measured == .part ? partLimiter : subject.isForRule ? ruleLimiter : queryLimiter
        let task = Task(executorPreference: executor ?? settings.executors(tenant)) {
            try await limiter.run(for: tenant) {
                running.start()
                self.metrics.running.increment()
                defer { self.metrics.running.decrement() }
                guard self.settings.bucketAge != nil else { return try await body(running) }
                return try await QueryDeadline.$current.withValue(deadline) {
                    try await body(running)
                }
            }
        }
        handle.set(task)
        let watched = deadlines.add(deadline) { task.cancel() }
        defer {
            deadlines.remove(watched)
            if let finished = register.finish(id) {
                span?.describe(finished)
                settings.onFinished(finished)
            }
        }
        return try await metrics.measure(subject.measured) {
            try await withTaskCancellationHandler {
                let result = await task.result
                // If the query was told to end, the reason for that is the error, whatever the query returned.
                if let refusal = deadline.refusal { throw refusal }
                if deadline.wasCancelled || Task.isCancelled { throw QueryError.cancelled }
                if deadline.hasExpired { throw deadline.timeout }
                return try result.mapError(QueryError.replacingScheduling).get()
            } onCancel: {
                deadline.cancel()
                task.cancel()
            }
        }
    }

    /// Work on a response that has not taken longer goes on even if memory is short.
    private static let shortWork = Duration.milliseconds(10)

    static let timeoutText = "query timed out in query execution"
}

extension QueryError {
    /// An error of the scheduler or of a memory account as one of a query; any other stays as it is.
    fileprivate static func replacingScheduling(_ error: any Error) -> any Error {
        if let error = error as? MemoryLimitExceeded {
            return QueryError.evaluation(.outOfMemory(error))
        }
        return switch error as? SchedulingError {
        case .cancelled: QueryError.cancelled
        case .tooManyWaiting(let limit): QueryError.tooManyWaiting(limit: limit)
        case nil: error
        }
    }
}
