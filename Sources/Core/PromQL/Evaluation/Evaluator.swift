internal import MetricsModel

/// Computes the result of a planned query from its samples.
public enum Evaluator {
    /// Evaluates all steps of a query.
    ///
    /// - Parameters:
    ///   - sources: The series for each of the plan's selectors.
    ///   - control: Limits and options; can stop the evaluation.
    ///   - workers: Threads that may share the work. They do not influence the result.
    public static func evaluate(
        _ plan: QueryPlan,
        sources: [any SeriesSource],
        control: EvaluationControl = .unbounded,
        workers: any EvaluationWorkers = SerialWorkers()
    ) throws(EvaluationError) -> QueryResult {
        try evaluate(plan, sources: sources, joining: nil, control: control, workers: workers)
    }

    /// Computes the partial results of a query's ``ShardedAggregations`` for the shards whose series are in `sources`.
    ///
    /// - Parameter sources: The series of each selector; empty for selectors outside of these aggregations. The
    ///   ``SeriesSource/place(at:)`` of a series must come from its fingerprint.
    package static func aggregate(
        _ plan: QueryPlan,
        sources: [any SeriesSource],
        control: EvaluationControl = .unbounded,
        workers: any EvaluationWorkers = SerialWorkers()
    ) throws(EvaluationError) -> PartialAggregates {
        let evaluation = Evaluation(
            plan: plan,
            sources: sources,
            control: control,
            workers: workers
        )
        // The whole query is evaluated, but the parts outside of the sharded aggregations have no data. Evaluating
        // those parts only serves to determine the steps at which each aggregation is computed.
        evaluation.sharding = .part(ShardedAggregations(plan), PartialAggregates())
        _ = try evaluation.result()
        guard case .part(_, let partial) = evaluation.sharding else { return PartialAggregates() }
        return partial
    }

    /// - Parameter partial: The partial results of all shards, or nil if the query is not sharded. If it is set, the
    ///   selectors of the sharded aggregations have empty sources.
    package static func evaluate(
        _ plan: QueryPlan,
        sources: [any SeriesSource],
        joining partial: PartialAggregates?,
        control: EvaluationControl = .unbounded,
        workers: any EvaluationWorkers = SerialWorkers()
    ) throws(EvaluationError) -> QueryResult {
        precondition(
            sources.count == plan.selectors.count,
            "\(sources.count) of \(plan.selectors.count)"
        )
        let evaluation = Evaluation(
            plan: plan,
            sources: sources,
            control: control,
            workers: workers
        )
        if let partial { evaluation.sharding = .joined(ShardedAggregations(plan), partial) }
        let value = try evaluation.result()
        if partial != nil { evaluation.annotations = evaluation.annotations.told }
        return QueryResult(
            value: value,
            warnings: evaluation.annotations.warnings(in: plan.text),
            infos: evaluation.annotations.infos(in: plan.text),
            statistics: QueryStatistics(
                totalQueryableSamples: evaluation.samplesProcessed,
                samplesRead: evaluation.samplesRead,
                peakSamples: evaluation.budget.peak,
                totalQueryableSamplesPerStep: evaluation.steps(
                    evaluation.stepCounts?.processed,
                    total: evaluation.samplesProcessed
                ),
                samplesReadPerStep: evaluation.steps(
                    evaluation.stepCounts?.read,
                    total: evaluation.samplesRead
                ),
                timings: QueryTimings(resultSort: evaluation.resultSort)
            ),
            trace: evaluation.recorder.map { QueryTrace(tree: plan.tree, nodes: $0.nodes) }
        )
    }

    /// Evaluates all steps of a query over samples in memory.
    public static func evaluate(
        _ plan: QueryPlan,
        data: [[SeriesSamples]],
        control: EvaluationControl = .unbounded
    ) throws(EvaluationError) -> QueryResult {
        try evaluate(plan, sources: data.map { SeriesList($0) }, control: control)
    }
}
