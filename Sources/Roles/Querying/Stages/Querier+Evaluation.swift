internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The last stage: the plan is evaluated on the fetched series, in the time slices of its tenant.
extension Querier {
    func evaluate(
        _ query: PlannedQuery,
        _ sources: [any SizedSource],
        _ memory: MemoryAccount
    ) async throws -> QueryResult {
        let (request, plan, running, start) = (
            query.request, query.plan, query.running, query.start
        )
        let clock = ContinuousClock()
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
}
