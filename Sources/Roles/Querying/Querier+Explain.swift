internal import ClusterInterface
internal import MetricsModel
public import PromQL

extension Querier {
    /// How a query would be evaluated and approximately how much it would read.
    ///
    /// No sample is read.
    ///
    /// - Throws: ``QueryError``.
    public func explain(_ request: QueryRequest) async throws -> PlanTree {
        try await timed(QuerySubject(request), request.timeout) { running in
            let plan = try self.plan(request)
            var tree = plan.tree
            tree.estimates = try await self.estimate(
                plan.selectors,
                request.tenants,
                running.check
            )
            return tree
        }
    }

    /// Estimates what each fetch would read.
    func estimate(
        _ selectors: [PlannedSelector],
        _ tenants: TenantSet,
        _ check: @Sendable () throws -> Void
    ) async throws -> [FetchEstimate] {
        var estimates: [FetchEstimate] = []
        for selector in selectors {
            let (names, matchers) = tenants.pruned(selector.matchers)
            var estimate = FetchEstimate()
            for tenant in names where !selector.range.isEmpty {
                try check()
                let request = withinRetention(
                    SelectRequest(tenant: tenant, matchers: matchers, range: selector.range)
                )
                estimate = try await estimate + fetcher.estimate(request)
            }
            estimates.append(estimate)
        }
        return estimates
    }
}
