internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Traffic

/// The first stage: a query is parsed and planned, and the limits of its tenants decide whether it runs.
struct AdmissionStage: Sendable {
    let settings: QueryingSettings
    let metricUse: MetricUse

    func admit(_ request: QueryRequest, _ read: TenantRead) throws -> PlannedQuery {
        let start = ContinuousClock.now
        let plan = try plan(request, read)
        if plan.countsTraffic { try TrafficMetric.checkUses(in: plan.expression) }
        let range = plan.selectors.reduce(TimeRange(start: 0, end: 0)) { $0.union($1.range) }
        try read.applyRejections(reading: range.isEmpty ? nil : range)
        recordUse(of: plan.selectors.map(\.matchers), by: read)
        // Record the query's whole range, so that data losses anywhere in it cause warnings. Steps that come from the
        // results cache are not fetched, but they may lack the lost samples too.
        read.note(plan.selectors.map(\.range))
        return PlannedQuery(request: request, plan: plan, read: read, start: start)
    }

    func recordUse(of selectors: [[LabelMatcher]], by read: TenantRead) {
        guard !read.subject.origin.isOverview else { return }
        metricUse.record(selectors, of: read.tenants.tenants, at: settings.now())
    }

    func plan(_ request: QueryRequest, _ read: TenantRead) throws -> QueryPlan {
        let expression = try parse(request, read)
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

    private func parse(_ request: QueryRequest, _ read: TenantRead) throws -> Expression {
        let control = EvaluationControl(
            memory: read.memory,
            isCancelled: { [deadline = read.deadline] in deadline.wasToldToEnd }
        )
        do {
            return try Parser.parse(
                request.text,
                features: request.features.language,
                control: control
            )
        } catch let error as ParseError {
            throw QueryError.parse(error)
        } catch let error as EvaluationError {
            throw QueryError.evaluation(error)
        }
    }

    /// The lookback delta of a request in milliseconds; as in Prometheus, 0 and negative values mean the default.
    private func lookbackDelta(_ request: QueryRequest) -> Int64 {
        guard let wanted = request.lookbackDelta, wanted > 0 else { return settings.lookbackDelta }
        return wanted
    }
}
