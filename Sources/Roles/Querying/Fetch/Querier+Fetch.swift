internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// The series that a query reads.
extension Querier {
    /// Fetches the series of all selectors at the same time.
    func fetch(
        _ selectors: [PlannedSelector],
        _ request: QueryRequest,
        _ fetcher: Fetcher,
        _ memory: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws -> [any SizedSource] {
        do {
            if selectors.count == 1 {
                return [try await fetch(selectors[0], request, fetcher, memory, check)]
            }
            return try await withThrowingTaskGroup(of: (Int, any SizedSource).self) { group in
                for (index, selector) in selectors.enumerated() {
                    group.addTask {
                        let source = try await self.fetch(
                            selector,
                            request,
                            fetcher,
                            memory,
                            check
                        )
                        return (index, source)
                    }
                }
                var sources: [Int: any SizedSource] = [:]
                for try await (index, source) in group { sources[index] = source }
                return selectors.indices.compactMap { sources[$0] }
            }
        } catch let error as MemoryLimitExceeded {
            throw QueryError.evaluation(.outOfMemory(error))
        }
    }

    /// Fetches the series of one selector; a traced query records what is read of them.
    func fetch(
        _ selector: PlannedSelector,
        _ request: QueryRequest,
        _ fetcher: Fetcher,
        _ memory: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws -> any SizedSource {
        guard request.isTraced else {
            if let groups = try await counted(selector, request.tenants, fetcher, memory) {
                return groups
            }
            return try await fetch(
                selector.matchers,
                in: selector.range,
                of: request.tenants,
                fetcher,
                memory,
                check
            )
        }
        let start = ContinuousClock.now
        let account = MemoryAccount(name: memory.name, limit: .max, parent: memory)
        let source = try await fetch(
            selector.matchers,
            in: selector.range,
            of: request.tenants,
            fetcher,
            account,
            check
        )
        return TracedSeries(source, account: account, time: ContinuousClock.now - start)
    }

    /// Fetches the series that match for all tenants.
    func fetch(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        of tenants: TenantSet,
        _ fetcher: Fetcher,
        _ memory: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws -> any SizedSource {
        let fetched = try await fetchEach(
            matchers,
            in: range,
            of: tenants,
            fetcher,
            memory,
            check
        )
        guard fetched.count == 1 else { return FederatedSeries(fetched) }
        return fetched[0]
    }

    /// Fetches the series that match, tenant by tenant.
    func fetchEach(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        of tenants: TenantSet,
        _ fetcher: Fetcher,
        _ memory: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws -> [FetchedSeries] {
        let (names, matchers) = tenants.pruned(matchers)
        var fetched: [FetchedSeries] = []
        for tenant in names {
            let request = kept(
                SelectRequest(tenant: tenant, matchers: matchers, range: range)
            )
            var rename: (@Sendable (Labels) -> Labels)?
            if tenants.isFederated { rename = { TenantSet.labels($0, of: tenant) } }
            let series = try await fetcher.samples(
                request,
                oldest: settings.retention.oldestTime(of: tenant),
                memory: memory,
                rename: rename,
                check: check
            )
            fetched.append(series)
        }
        return fetched
    }

    /// The groups of a selector that is only counted; nil if not all of its series are known from memory.
    private func counted(
        _ selector: PlannedSelector,
        _ tenants: TenantSet,
        _ fetcher: Fetcher,
        _ memory: MemoryAccount
    ) async throws -> CountedGroups? {
        guard let labels = selector.countedBy, !tenants.isFederated else { return nil }
        let (names, matchers) = tenants.pruned(selector.matchers)
        guard let tenant = names.first else { return nil }
        let request = SelectRequest(tenant: tenant, matchers: matchers, range: selector.range)
        return try await fetcher.groupCounts(kept(request), by: labels, memory: memory)
            .map { CountedGroups($0.map { ($0.labels, $0.count) }, of: selector) }
    }

    /// The request without the times that are beyond the tenant's retention.
    func kept(_ request: SelectRequest) -> SelectRequest {
        var request = request
        if let oldest = settings.retention.oldestTime(of: request.tenant) {
            request.range.start = min(max(request.range.start, oldest), request.range.end)
        }
        return request
    }
}
