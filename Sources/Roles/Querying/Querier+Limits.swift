internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The limits of tenants on what a query is and reads.
extension Querier {
    /// - Throws: ``QueryError/limit(_:)`` if the reads of a tenant are blocked.
    func checkMayRead(_ tenants: TenantSet) throws(QueryError) {
        let blocked = tenants.tenants.first { settings.limits.limits(for: $0).blockReads }
        guard let blocked else { return }
        throw .limit("queries of tenant \(blocked) are blocked (limits.blockReads)")
    }

    /// Refuses a query or slows it down, if a tenant's rules say so.
    func applyRules(to request: QueryRequest, _ plan: QueryPlan, _ running: RunningQuery) throws {
        let range = plan.selectors.reduce(TimeRange(start: 0, end: 0)) { $0.union($1.range) }
        try applyRules(to: running, reading: range.isEmpty ? nil : range)
    }

    /// Refuses a request or slows it down, if a tenant's rules say so; there are none for other kinds of requests.
    ///
    /// - Parameter range: The time range of all samples; nil if it reads none.
    func applyRules(to running: RunningQuery, reading range: TimeRange?) throws {
        let subject = running.subject
        guard let kind = subject.ruleKind else { return }
        let rejections = subject.tenants.tenants
            .map { ($0, settings.limits.limits(for: $0).queryRejection) }.filter(\.1.isEnabled)
        guard !rejections.isEmpty else { return }
        var traits = QueryTraits()
        traits.kind = kind
        traits.text = subject.text
        traits.range = range
        traits.step = subject.step == 0 ? nil : subject.step
        traits.now = settings.now()
        traits.userAgent = subject.origin.userAgent
        traits.dashboard = subject.origin.dashboard
        traits.panel = subject.origin.panel
        for (tenant, rejection) in rejections {
            guard let (number, rule) = rejection.rule(for: traits) else { continue }
            switch rule.action {
            case .slow: running.scheduled.slowDown()
            case .reject:
                throw QueryError.limit(
                    "queries like this one are refused for tenant \(tenant) (entry \(number) of query_rejection); "
                        + "change the query, or ask those who operate this service"
                )
            }
        }
    }

    /// - Throws: ``QueryError/limit(_:)`` if a tenant may not read so much at once.
    func checkSize(
        seriesCount: Int,
        sampleCount: Int,
        _ tenants: TenantSet
    ) throws {
        if let limit = tenants.smallest(\.maxFetchedSeriesPerQuery, in: settings.limits),
            seriesCount > limit
        {
            throw QueryError.limit(
                "the query reads \(seriesCount) series, and max_fetched_series_per_query is \(limit); "
                    + "select fewer series"
            )
        }
        if let limit = tenants.smallest(\.maxSamplesPerQuery, in: settings.limits),
            sampleCount > limit
        {
            throw QueryError.limit(
                "the query reads \(sampleCount) samples, and max_samples_per_query is \(limit); "
                    + "select fewer series or a shorter range"
            )
        }
    }
}
