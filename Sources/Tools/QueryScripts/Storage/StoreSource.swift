internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Querying

/// Runs queries in a querier whose data is in a head and in blocks.
struct StoreSource: ScriptSource {
    private let querier: Querier
    private let features: QueryFeatures

    let printsQueries = true

    /// Stores the samples in a head, and flushes those before `end` (in milliseconds) to blocks.
    ///
    /// If `end` is nil, nothing is flushed.
    ///
    /// - Throws: ``StorageFault`` if a sample cannot be stored.
    init(_ series: [SeriesSamples], cutBefore end: Int64?, _ features: QueryFeatures) throws {
        let ingester = try HeadIngester(series)
        let blocks = try end.map { try ingester.flush(before: $0) } ?? []
        self.features = features
        var settings = QueryingSettings()
        // Use a long timeout, so that the result of a script does not depend on the speed of the machine.
        settings.timeout = 3_600_000
        querier = Querier(
            settings: settings,
            directory: OneIngester(ingester: ingester),
            store: MemoryBlocks(blocks),
            workers: CallersThread()
        )
    }

    func answer(_ query: ScriptQuery) async throws -> QueryResult {
        try await querier.query(
            QueryRequest(
                tenants: TenantSet(.anonymous),
                text: query.expression?.description ?? query.text,
                start: query.start,
                end: query.end,
                step: query.step,
                features: features
            )
        )
    }
}

/// A cluster with one ingester.
private struct OneIngester: IngesterDirectory {
    let ingester: HeadIngester

    func readers() -> ReadSet {
        ReadSet(only: "script", client: ingester)
    }
}

/// Runs work on the caller's thread, because a script has no other work that this could block.
private struct CallersThread: WorkerPool {
    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try work()
    }
}
