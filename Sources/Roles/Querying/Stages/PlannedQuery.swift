internal import PromQL
internal import Traffic

/// An admitted query, or some of its steps, on the way through the stages.
struct PlannedQuery: Sendable {
    private(set) var request: QueryRequest
    private(set) var plan: QueryPlan
    /// Shared by all parts of the query.
    let read: TenantRead
    /// When the work on this part began.
    private(set) var start: ContinuousClock.Instant
    var usesCatalogCache = true

    /// Whether the query's steps may be split into parts that are evaluated separately and then joined.
    var isDivisible: Bool {
        plan.isDivisible && isPlain
    }

    /// Whether the query reads only stored series, and asks for neither per-step sample counts nor a partial response.
    var isPlain: Bool {
        !plan.selectors.isEmpty && !request.countsSteps && !request.allowsPartial
            && !plan.countsTraffic
    }

    /// - Parameter steps: The first and the last step, in milliseconds.
    func part(_ steps: ClosedRange<Int64>) throws(QueryError) -> PlannedQuery {
        var part = self
        part.request.start = steps.lowerBound
        part.request.end = steps.upperBound
        do { part.plan = try plan.part(steps) } catch { throw .evaluation(error) }
        return part.restarted()
    }

    /// Returns a copy with `start` set to the current time.
    func restarted() -> PlannedQuery {
        var query = self
        query.start = .now
        return query
    }
}

extension QueryPlan {
    /// Whether the plan selects a ``TrafficMetric``.
    ///
    /// Such a metric is not stored but computed from other series, which may be read over a different time range than
    /// the selector specifies.
    var countsTraffic: Bool { selectors.contains { TrafficMetric($0.matchers) != nil } }
}
