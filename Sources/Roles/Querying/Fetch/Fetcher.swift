internal import ChunkCoding
internal import ClusterInterface
internal import Machine
internal import MetricsModel
internal import PromQL
internal import Telemetry

/// Fetches one tenant's series from ingesters and blocks.
///
/// Ingesters are asked before the catalog. So a sample that moves from memory to a block in the meantime is found at
/// least once.
struct Fetcher: Sendable {
    let directory: any IngesterDirectory
    let blocks: BlockReader
    var senders = SenderChoice(zone: "", clock: ContinuousClock())
    /// The cache of catalog reads; nil if each query reads the store.
    var catalogCache: CatalogCache?
    /// The series shards that this querier reads.
    var shards = SeriesShards.all
    /// How the query can use the blocks' summaries in place of samples; nil if it needs all samples.
    var summaryUse: SummaryUse?
    /// Aborts the fetch if the query turns out to be large; nil if this querier runs the query regardless of its size.
    var probe: SizeProbe?
    /// The store from which deletion requests are read; if it is nil, ``knownDeletions`` applies instead.
    var deletions: (any DeletionStore)?
    /// The deletion requests to apply without reading the store, such as the cached ones during a database outage.
    var knownDeletions: [SeriesDeletion] = []
    /// The cache of compiled selectors of deletions and of earlier retention policies, which all fetches of one read
    /// share; nil outside a read.
    var storedSelectors: CompiledSelectors?
    /// A copy of the deletions, used while the store is unavailable; nil if queries may not be answered without the
    /// store.
    var deletionCopy: DeletionCopy?
    /// The retention policies; the fetcher hides the samples that have expired under the policies' per-series rules.
    ///
    /// The fetcher does not hide samples that are older than the longest retention period. The caller must leave those
    /// samples out.
    var retention = Retention.forever
    /// The store that records which blocks are free of expired series; nil if there is none.
    var retentionStore: (any RetentionStore)?
    var removalHistories: RemovalHistoryCache?
    /// Collects notes on answers that were given without the store.
    var notes: AnswerNotes?
    /// Collects warnings about what an answer lacks; nil if an incomplete answer is an error.
    var partial: PartialAnswer?
    /// The memory account that is charged for lists of series and labels.
    var lists = MemoryAccount.unbounded()
    /// Measures how long slow ingesters are waited for.
    var clock: any Clock<Duration> = ContinuousClock()
    /// Returns the current time in milliseconds since the Unix epoch, for error messages.
    var now: @Sendable () -> Int64 = SystemClock.now
    /// Returns a counter that changes whenever a check after a database failover may have recorded data losses; see
    /// `StoreFollower.revision`.
    var storeRevision: @Sendable () -> Int = { 0 }
    /// Waits until the catalog and the ring may be used after a database failover; see
    /// `StoreFollower.awaitCheck(sleep:)`.
    var awaitStoreCheck: @Sendable () async throws -> Void = {}
    /// Called with the names of slow ingesters that the query stopped waiting for.
    var onGivenUp: @Sendable ([String]) -> Void = { _ in }
    /// Called with the number of series that are fetched again because the replicas have reported different checksums
    /// for them.
    var onFetchedAgain: @Sendable (Int) -> Void = { _ in }
    /// Called for each answer that was given without the store.
    var onWithoutStore: @Sendable () -> Void = {}

    /// A copy of this fetcher that may return partial answers, which lack the samples of ingesters that do not respond.
    ///
    /// - Parameter notes: Collects notes on the answer.
    func allowing(_ partial: PartialAnswer?, notes: AnswerNotes? = nil) -> Fetcher {
        var fetcher = self
        fetcher.partial = partial
        fetcher.notes = notes
        return fetcher
    }

    /// Series that may have samples in the range, joined from ingesters and blocks.
    ///
    /// - Parameters:
    ///   - oldest: Samples before this time are left out; nil keeps all.
    ///   - memory: Accounts for the bytes of chunks and pages.
    ///   - rename: Changes the labels of each series.
    func samples(
        _ request: SelectRequest,
        oldest: Int64? = nil,
        memory: MemoryAccount,
        rename: (@Sendable (Labels) -> Labels)?,
        check: @escaping @Sendable () throws -> Void
    ) async throws -> FetchedSeries {
        try await withIngesterFallback(request) {
            try await $0.foundSamples(
                request,
                oldest: oldest,
                memory: memory,
                rename: rename,
                check: check
            )
        }
    }

    private func foundSamples(
        _ request: SelectRequest,
        oldest: Int64?,
        memory: MemoryAccount,
        rename: (@Sendable (Labels) -> Labels)?,
        check: @escaping @Sendable () throws -> Void
    ) async throws -> FetchedSeries {
        let known = try await deletions(request)
        let recent = try await traced("read ingesters") { _ in
            try await self.recent(request, memory)
        }
        try check()
        let stored = try await traced("read blocks") { span in
            let stored = try await blocks(after: recent)
                .select(request, use: summaryUse, memory: memory, probe: probe, check: check)
            span?.set("engram.blocks", stored.count)
            return stored
        }
        var rules = try await rules(request, known, stored.map(\.block))
        // Skip retention rules if compaction has already removed the expired series, so that old days are read at full
        // speed.
        if recent.answer.pages.allSatisfy({ $0.count == 0 }), cutoffs(request) != nil,
            try await mayHaveExpiredSeries(stored.map(\.block), request).isEmpty
        {
            rules = rules.hiding(nil)
        }
        return try await FetchedSeries(
            stored: stored,
            recent: recent.answer,
            range: request.range,
            oldest: oldest,
            rules: rules,
            rename: rename,
            memory: memory,
            isCancelled: {
                do { try check() } catch { return true }
                return false
            }
        ).summarizing(summaryUse, from: blocks, memory: memory, check: check)
    }

    /// The block reader to use after asking the ingesters.
    ///
    /// The reader uses the catalog cache only if all ingesters have answered and none has flushed recently.
    func blocks<Answer>(after asked: Asked<Answer>) -> BlockReader {
        var blocks = blocks
        if let catalogCache, let ingesters = asked.unflushed {
            blocks.store = catalogCache.catalog(of: blocks.store, after: ingesters)
        }
        return blocks
    }

    /// Label sets of matching series with samples in the range, sorted.
    func series(_ request: SelectRequest) async throws -> [Labels] {
        try await withIngesterFallback(request) { try await $0.foundSeries(request) }
    }

    private func foundSeries(_ request: SelectRequest) async throws -> [Labels] {
        let known = try await deletions(request)
        let asked = try await visibleRecentSeries(request, pendingRules(request, known))
        let stored = try await blocks(after: asked).series(request, memory: lists) {
            try await self.listRules(request, known, $0)
        }
        return SortedUnion.labels([asked.answer, stored])
    }
}

extension Labels {
    /// The approximate size in bytes of the labels in a list of series, plus their copy in the response.
    var sizeInList: Int { 2 * key.count + 80 }
}
