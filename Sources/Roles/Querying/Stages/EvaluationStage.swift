internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The last stage: the plan is evaluated on the fetched series, in the time slices of its tenant.
struct EvaluationStage: Sendable {
    /// - Parameter aggregates: The partial aggregates of all shards; nil if the sources have all series.
    func evaluate(
        _ query: PlannedQuery,
        _ sources: [any SizedSource],
        joining aggregates: PartialAggregates? = nil,
        _ memory: MemoryAccount
    ) async throws -> QueryResult {
        let (plan, start) = (query.plan, query.start)
        let prepared = ContinuousClock.now
        // Convert the bytes of the partial aggregates to samples, at about 16 bytes per sample.
        let size = sources.reduce((aggregates?.size ?? 0) / 16) { $0 + $1.size }
        var result = try await run(query, size, memory) {
            control,
            workers throws(EvaluationError) in
            try Evaluator.evaluate(
                plan,
                sources: sources,
                joining: aggregates,
                control: control,
                workers: workers
            )
        }
        let end = ContinuousClock.now
        let queued = query.read.queued ?? .zero
        let sorting = result.statistics.timings.resultSort
        result.statistics.timings = QueryTimings(
            evalTotal: end - start,
            resultSort: sorting,
            queryPreparation: prepared - start,
            innerEval: end - prepared - sorting,
            execQueue: queued,
            execTotal: queued + (end - start)
        )
        return result
    }

    /// Computes the partial aggregates of a query over the series shards that were fetched into `sources`.
    func aggregate(
        _ query: PlannedQuery,
        _ sources: [any SizedSource],
        _ memory: MemoryAccount
    ) async throws -> PartialAggregates {
        let size = sources.reduce(0) { $0 + $1.size }
        return try await run(query, size, memory) { control, workers throws(EvaluationError) in
            try Evaluator.aggregate(
                query.plan,
                sources: sources,
                control: control,
                workers: workers
            )
        }
    }

    /// - Parameter size: The number of samples that the work reads.
    private func run<Value: Sendable>(
        _ query: PlannedQuery,
        _ size: Int,
        _ memory: MemoryAccount,
        _ work:
            @escaping @Sendable (EvaluationControl, any EvaluationWorkers) throws(EvaluationError)
            -> Value
    ) async throws -> Value {
        let (read, control) = (query.read, Self.control(of: query, memory))
        @Sendable func perform(on workers: any EvaluationWorkers) throws -> Value {
            do throws(EvaluationError) {
                return try work(control, workers)
            } catch {
                // If the evaluator was told to stop, report the cause: a timeout or a cancellation.
                try read.check()
                throw QueryError.evaluation(error)
            }
        }
        // Evaluate a small query on this thread, because switching to a worker thread and back would take longer.
        if Self.isSmall(query.plan, size) { return try perform(on: SerialWorkers()) }
        return try await read.compute(size: max(size, read.samples)) {
            try perform(on: read.scheduled)
        }
    }

    private static func control(
        of query: PlannedQuery,
        _ memory: MemoryAccount
    ) -> EvaluationControl {
        var recording: EvaluationControl.Recording = []
        if query.request.countsSteps { recording.insert(.steps) }
        if query.request.isTraced { recording.insert(.nodes) }
        let (scheduled, deadline) = (query.read.scheduled, query.read.deadline)
        return EvaluationControl(
            memory: memory,
            recording: recording,
            now: { [start = query.start] in .now - start },
            isCancelled: {
                scheduled.giveWay()
                return deadline.isOver || deadline.wasCancelled
            }
        )
    }

    /// The maximum number of samples that are evaluated on the thread that fetched them.
    ///
    /// Evaluating this many samples takes about half a millisecond.
    private static let smallSize = 16_384

    /// Whether the query is certain to evaluate quickly.
    ///
    /// That is the case for an instant query with few samples, no subquery, and at most 1024 bytes of text.
    private static func isSmall(_ plan: QueryPlan, _ size: Int) -> Bool {
        plan.parameters.isInstant && plan.text.utf8.count <= 1024 && !plan.expression.hasSubquery
            && size <= smallSize
    }
}
