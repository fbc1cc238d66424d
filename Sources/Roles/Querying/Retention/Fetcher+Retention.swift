internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Finds the samples that retention rules hide.
extension Fetcher {
    /// The cutoffs of the retention rules that affect a request; nil if the rules hide nothing.
    func cutoffs(_ request: SelectRequest) -> RetentionCutoffs? {
        guard !request.range.isEmpty else { return nil }
        return retention.cutoffs(
            of: request.tenant,
            matching: request.matchers,
            from: request.range.start
        )
    }

    func removalHistory(of tenant: TenantID) async throws -> RemovalHistoryCache.History? {
        try await removalHistories?.history(of: tenant, under: retention.policy(tenant))
    }

    /// The cutoffs of earlier retention policies.
    ///
    /// - Returns: A tuple. `ofRules` lists the times before which the policies' rules may have removed series that
    ///   match the selectors. `ofBlocks` is the time before which the policies may have removed whole blocks.
    func formerCutoffs(
        of tenant: TenantID,
        matching selectors: [[LabelMatcher]],
        from start: Int64
    ) async throws -> (ofRules: [Int64], ofBlocks: Int64) {
        let former = try await removalHistory(of: tenant)?.formerRetentions ?? []
        let compiled = storedSelectors ?? CompiledSelectors(in: lists)
        var (ofRules, ofBlocks) = ([Int64](), Int64.min)
        for applied in former where applied.time > start {
            let policy = try RetentionPolicy(text: applied.text) { try compiled.matchers(of: $0) }
            let then = Retention(policy: { _ in policy }, now: { applied.time })
            ofRules += selectors.flatMap {
                then.cutoffs(of: tenant, matching: $0, from: start)?.times ?? []
            }
            ofBlocks = max(ofBlocks, then.oldestTime(of: tenant) ?? .min)
        }
        return (ofRules, ofBlocks)
    }

    /// The retention cutoffs that series and label queries apply to blocks.
    ///
    /// Unlike ``cutoffs(_:)``, the result includes the earliest cutoff, which belongs to the longest retention period.
    func listCutoffs(_ request: SelectRequest) -> RetentionCutoffs? {
        let cutoffs = retention.policy(request.tenant)?.cutoffs(at: retention.now()).narrowed(
            to: request.matchers
        )
        return !request.range.isEmpty && cutoffs?.latest ?? .min > request.range.start
            ? cutoffs : nil
    }

    /// The blocks that start before a retention cutoff, and that compaction has not marked as free of expired series.
    func mayHaveExpiredSeries(
        _ blocks: [BlockRecord],
        _ request: SelectRequest
    ) async throws -> Set<BlockID> {
        guard let cutoffs = retention.policy(request.tenant)?.cutoffs(at: retention.now()) else {
            return []
        }
        let old = blocks.filter { $0.range.start < cutoffs.latest }
        guard let retentionStore, !old.isEmpty else { return Set(old.map(\.id)) }
        let marks = try await QueryError.translating {
            try await retentionStore.marks(of: request.tenant, overlapping: request.range)
        }
        return Set(
            old.filter { marks[$0.id] != cutoffs.expired(at: $0.range.start).digest }.map(\.id)
        )
    }
}

extension TimeRange {
    func intersection(_ other: TimeRange) -> TimeRange {
        TimeRange(start: max(start, other.start), end: min(end, other.end))
    }
}
