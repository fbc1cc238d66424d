internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The fourth stage: a large query is divided among queriers by series before it is fetched.
///
/// See `docs/design/large-queries.md`.
struct ShardStage: Sendable {
    let fetch: FetchStage
    let metrics: QueryingMetrics
    let clock: any Clock<Duration>

    var settings: QueryingSettings { fetch.settings }

    func run(_ query: PlannedQuery) async throws -> QueryResult {
        let selectors = shardedSelectors(of: query)
        guard !selectors.isEmpty else { return try await fetch.run(query) }
        if let small = try await fetch.run(query, unlessLarge: selectors) { return small }
        if let shared = try await splitBySeries(query, selectors) { return shared }
        return try await fetch.run(query)
    }

    /// The indexes of the selectors whose series may be divided into shards if the query turns out to be large.
    func shardedSelectors(of query: PlannedQuery) -> Set<Int> {
        // Federated queries are not sharded, because the series of several tenants are not in fingerprint order.
        guard settings.peers?.isEmpty == false, query.isPlain, !query.request.tenants.isFederated
        else { return [] }
        return ShardedAggregations(query.plan).selectors
    }

    /// Evaluates the query in shards, or returns nil if this querier has to run the query undivided.
    ///
    /// The result is nil if no other querier can take parts, and after an evaluation or memory error. Such an error
    /// reaches the client only if it occurs again in the undivided query.
    private func splitBySeries(
        _ query: PlannedQuery,
        _ selectors: Set<Int>
    ) async throws -> QueryResult? {
        guard
            let work = SharedWork(of: self, for: query.read.scheduled.tenant, concurrentParts: 2)
        else { return nil }
        let memory = query.read.memory.part()
        defer { extendLifetime(memory) }
        var (fetched, result) = (FetchSummary(), QueryResult?.none)
        do {
            var aggregates = PartialAggregates()
            for part in try await shards(of: query, work, memory) {
                aggregates.append(part.aggregates)
                fetched.add(part.fetched)
            }
            let rest = try await fetch.fetch(query, .allBut(selectors))
            fetched.add(rest.summary)
            result = try await fetch.evaluate(query, rest, joining: aggregates)
        } catch QueryError.evaluation, is MemoryLimitExceeded {
            try query.read.check()
            return nil
        }
        try fetch.count(fetched, of: query)
        result?.warnings.insert(contentsOf: fetched.warnings, at: 0)
        return result
    }

    /// Computes the query's part for each range of shards, and returns the results in shard order.
    private func shards(
        of query: PlannedQuery,
        _ work: SharedWork,
        _ memory: MemoryAccount
    ) async throws -> [PartResult] {
        try await withThrowingTaskGroup(of: (Int, PartResult).self) { group in
            for (number, shards) in SeriesShards.all.divided(into: work.team.count).enumerated() {
                group.addTask {
                    let part = try await work.compute(query, shards, on: work.team[number])
                    return (number, part)
                }
            }
            var parts: [(number: Int, result: PartResult)] = []
            for try await (number, result) in group {
                try memory.charge(result.aggregates.size)
                parts.append((number, result))
            }
            return parts.sorted { $0.number < $1.number }.map(\.result)
        }
    }
}
