internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// The series of one tenant that match a selector, limited to those that a ``TenantRead`` may see.
///
/// All answers omit deleted and expired samples. In a federated read, each series also gets the label of its tenant.
struct TenantSelection: Sendable {
    /// How the samples for a query are fetched.
    struct Options {
        var shards = SeriesShards.all
        /// How the query can use summaries; nil if it needs all samples.
        var summaryUse: SummaryUse?
        /// Ends the fetch if the query turns out to be large.
        var probe: SizeProbe?
        var usesCatalogCache = true
        /// Collects the warnings of this fetch separately from the warnings of the whole read.
        var notes: AnswerNotes?
        var partial: PartialAnswer?
    }

    /// The request, with its range clamped to the tenant's retention.
    private var request: SelectRequest
    private let fetcher: Fetcher
    /// Samples before this time are left out; nil keeps all.
    private let oldest: Int64?
    private let rename: (@Sendable (Labels) -> Labels)?
    private let check: @Sendable () throws -> Void

    init(_ request: SelectRequest, _ fetcher: Fetcher, showsTenant: Bool, _ deadline: QueryDeadline)
    {
        let tenant = request.tenant
        oldest = fetcher.retention.oldestTime(of: tenant)
        self.request = request
        if let oldest {
            self.request.range.start = min(max(request.range.start, oldest), request.range.end)
        }
        self.fetcher = fetcher
        if showsTenant { rename = { TenantSet.labels($0, of: tenant) } } else { rename = nil }
        check = { try deadline.check() }
    }

    var tenant: TenantID { request.tenant }

    /// The same selection, with series and label lists limited to their first `count` entries.
    func limited(to count: Int?) -> TenantSelection {
        var selection = self
        selection.request.limit = count
        return selection
    }

    // MARK: Samples

    /// - Parameter memory: Accounts for the bytes of chunks and pages.
    func samples(_ options: Options? = nil, memory: MemoryAccount) async throws -> FetchedSeries {
        var request = request
        request.shards = options?.shards ?? .all
        return try await fetcher(options)
            .samples(request, oldest: oldest, memory: memory, rename: rename, check: check)
    }

    /// Counts the series grouped by `labels`; returns nil if they cannot be counted without reading their samples.
    func groupCounts(
        by labels: [String],
        fewestInBlocks fewest: Int,
        _ options: Options,
        memory: MemoryAccount
    ) async throws -> [GroupCount]? {
        guard rename == nil, options.shards == .all else { return nil }
        return try await fetcher(options)
            .groupCounts(request, by: labels, fewestInBlocks: fewest, memory: memory, check: check)
    }

    /// Starts a pass that reads all samples in parts of about `size` bytes each.
    func pass(size: Int, newSorter: () -> SeriesSorter) async throws -> SeriesPass {
        try await fetcher.pass(
            request,
            size: size,
            oldest: oldest,
            memory: fetcher.lists,
            rename: rename,
            newSorter: newSorter
        )
    }

    // MARK: Lists

    func series() async throws -> [Labels] {
        // Adding the tenant label can change the order of series, so a federated read ignores the limit.
        let found = try await fetcher.series(rename == nil ? request : limited(to: nil).request)
        return rename.map { found.map($0) } ?? found
    }

    func labelNames() async throws -> [String] { try await fetcher.labelNames(request) }

    func labelValues(_ name: String) async throws -> [String] {
        guard rename != nil else { return try await fetcher.labelValues(name, request) }
        guard name == TenantSet.label else {
            return try await fetcher.labelValues(TenantSet.storedName(name), request)
        }
        return try await fetcher.series(limited(to: 1).request).isEmpty ? [] : [tenant.name]
    }

    func exemplars(limit: Int) async throws -> [SelectedExemplars] {
        try await fetcher.exemplars(request, limit: limit).map {
            SelectedExemplars(labels: rename?($0.labels) ?? $0.labels, exemplars: $0.exemplars)
        }
    }

    /// Calls `body` with the series and their stored labels, once for each ingester and block that has them.
    func countedSeries(_ body: (CountedSeries) throws -> Void) async throws {
        try await fetcher.countedSeries(request, memory: fetcher.lists, check: check, body)
    }

    /// Returns the metadata of one metric or of all metrics, ignoring the matchers because metadata has no labels.
    func metadata(of metric: String?) async throws -> [ByteString: [MetricMetadata]] {
        try await fetcher.metadata(
            MetadataRequest(tenant: tenant, metric: metric),
            in: request.range
        )
    }

    // MARK: Sizes and versions

    /// The times before which retention removes samples.
    ///
    /// Each entry of `times` applies to at least some of the series. Before `ofAll`, the samples of all series are
    /// removed.
    var cutoffs: (times: [Int64], ofAll: Int64) {
        let ofRules =
            fetcher.retention.cutoffs(
                of: tenant,
                matching: request.matchers,
                from: request.range.start
            )?.times ?? []
        return (ofRules + [oldest ?? .min], max(ofRules.min() ?? .min, oldest ?? .min))
    }

    /// See ``Fetcher/formerCutoffs(of:matching:from:)``.
    func formerCutoffs(
        matching selectors: [[LabelMatcher]]
    ) async throws -> (ofRules: [Int64], ofBlocks: Int64) {
        try await fetcher.formerCutoffs(of: tenant, matching: selectors, from: request.range.start)
    }

    /// The digest of the tenant's retention policy; 0 if it has none.
    var retentionDigest: Int64 { fetcher.retention.policy(tenant)?.digest ?? 0 }

    /// Calls `body` with the tenant's deletions that may have removed samples in the range, regardless of their
    /// selectors.
    func forEachPageOfDeletions(_ body: ([SeriesDeletion]) async throws -> Void) async throws {
        try await fetcher.forEachPageOfRecoveredDeletions(request, body)
        // Try `deletions(_:)` first, because its result is cached. That result may omit processed deletions, but it
        // contains at least one if any overlaps the range. So a result without processed deletions is complete.
        let latest = try await fetcher.deletions(request)
        guard latest.contains(where: { $0.phase == .done }) else { return try await body(latest) }
        // Include deletion requests from before the last recovery, even if their count of removed samples is 0. A
        // request may have been pending when a backup was made, and have removed samples afterwards. A database that
        // was restored from that backup does not know of the removal.
        let recoveredAt = try await fetcher.removalHistory(of: tenant)?.recoveredAt ?? 0
        try await fetcher.forEachPageOfDeletions(request) { page in
            try await body(
                page.filter {
                    $0.phase != .done || $0.removedSamples > 0 || $0.requestedAt < recoveredAt
                }
            )
        }
    }

    func estimate(maximumLabelSize: Int) async throws -> FetchEstimate {
        request.range.isEmpty
            ? FetchEstimate()
            : try await fetcher.estimate(request, maximumLabelSize: maximumLabelSize)
    }

    /// The series in blocks, including deleted series, without their samples.
    func storedSeries(use: SummaryUse?, memory: MemoryAccount) async throws -> [StoredSelection] {
        try await fetcher.blocks.find(request, use: use, memory: memory, check: check)
    }

    /// See ``BlockReader/metricSampleCounts(_:)``.
    func blockSampleCounts() async throws -> [(range: TimeRange, sampleCount: Int)] {
        try await fetcher.withIngesterFallback(request) {
            try await $0.blocks.metricSampleCounts(request)
        }
    }

    /// Whether the ingesters hold any samples of this selection, even deleted ones.
    func hasRecentSamples() async throws -> Bool {
        try await fetcher.askIngesters(of: tenant) { [request] in try await $0.labelNames(request) }
            .contains { !$0.isEmpty }
    }

    /// The version of the tenant's samples; nil if it is not known.
    func version() async -> SampleVersion? { await fetcher.version(of: tenant, request.range) }

    private func fetcher(_ options: Options?) -> Fetcher {
        guard let options else { return fetcher }
        var fetcher = fetcher.allowing(options.partial, notes: options.notes)
        (fetcher.shards, fetcher.summaryUse, fetcher.probe) = (
            options.shards, options.summaryUse, options.probe
        )
        if !options.usesCatalogCache { fetcher.catalogCache = nil }
        return fetcher
    }
}
