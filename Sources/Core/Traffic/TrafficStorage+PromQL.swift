internal import MetricsModel
package import PromQL

extension TrafficStorage {
    /// Evaluates a query over the stored series and the metrics `engram:…`.
    package func evaluate(_ plan: QueryPlan, memory: MemoryAccount) async throws -> QueryResult {
        try TrafficMetric.checkUses(in: plan.expression)
        var (sources, warnings) = ([any SeriesSource](), [String]())
        for selector in plan.selectors {
            if let metric = TrafficMetric(selector.matchers) {
                let counted = try await metric.series(for: selector, from: self)
                sources.append(SeriesList(counted.series))
                warnings += counted.warnings
            } else {
                sources.append(
                    try await series(
                        selector.matchers,
                        in: selector.range,
                        use: nil,
                        memory: memory
                    )
                )
            }
        }
        let control = EvaluationControl(memory: memory, isCancelled: { (try? giveWay()) == nil })
        var result = try await compute { [sources] check in
            let result = Result { try Evaluator.evaluate(plan, sources: sources, control: control) }
            // If the evaluation was stopped, prefer the error from `check`, which has the specific reason.
            try check()
            return try result.get()
        }
        result.warnings = (warnings + result.warnings).distinctByBytes()
        return result
    }
}
