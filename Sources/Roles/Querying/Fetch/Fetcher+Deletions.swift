internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Reads the deletion requests of a tenant.
extension Fetcher {
    /// The number of deletion requests that are read at once; each has at most one MiB of selectors.
    private static let deletionsPerPage = 32

    /// The deletions that may affect the request, sorted by sequence number.
    ///
    /// Call this method before reading the ingesters and blocks. A returned deletion may then be processed before the
    /// blocks are read, but its samples stay invisible: either they are already gone from the blocks, or the query
    /// still hides them.
    func deletions(_ request: SelectRequest) async throws -> [SeriesDeletion] {
        guard let deletions else { return knownDeletions }
        return try await QueryError.translating {
            if let catalogCache {
                return try await catalogCache.deletions(request, from: deletions)
            }
            return try await deletions.latestDeletions(
                of: request.tenant,
                overlapping: request.range
            )
        }
    }

    /// Decides which samples of blocks are deleted or expired.
    ///
    /// A processed deletion has already removed its samples from the blocks, so a query can usually ignore it. The
    /// exception is a block from an ingester that was unavailable during the deletion. Such a block's `deletionsSeen`
    /// is below the number of the newest processed deletion. In that case the processed deletions are read and applied
    /// too; see `docs/design/deletions.md`.
    ///
    /// - Parameters:
    ///   - known: The result of ``deletions(_:)``.
    ///   - found: The blocks that the query reads.
    func rules(
        _ request: SelectRequest,
        _ known: [SeriesDeletion],
        _ found: [BlockRecord]
    ) async throws -> DeletionRules {
        guard deletions != nil, let newest = known.last(where: { $0.phase == .done })?.number,
            let seen = found.lazy.map(\.deletionsSeen).min(), seen < newest
        else { return try pendingRules(request, known) }
        var inForce = known.filter { $0.phase != .done }
        let (numbers, memory) = (Set(inForce.map(\.number)), lists.part())
        defer { extendLifetime(memory) }
        try await forEachPageOfDeletions(request, after: seen) { page in
            for done in page where done.number <= newest && !numbers.contains(done.number) {
                let isUnseen = found.contains {
                    $0.deletionsSeen < done.number && $0.range.overlaps(done.range)
                }
                guard isUnseen else { continue }
                try memory.charge(done.size)
                inForce.append(done)
            }
        }
        return try rules(inForce).hiding(cutoffs(request))
    }

    /// Calls `body` with the deletions of a request's range, including the processed ones, which can be very many.
    func forEachPageOfDeletions(
        _ request: SelectRequest,
        after number: Int64 = 0,
        _ body: ([SeriesDeletion]) async throws -> Void
    ) async throws {
        guard let deletions else { return try await body(knownDeletions) }
        try await forEachPage(body) { last in
            try await deletions.deletions(
                of: request.tenant,
                overlapping: request.range,
                after: last?.number ?? number,
                limit: Self.deletionsPerPage
            )
        }
    }

    /// Calls `body` with the deletions that were recovered from the bucket and overlap the request's range.
    ///
    /// Deletions that were undone are included, because their samples may already have been removed from the bucket.
    func forEachPageOfRecoveredDeletions(
        _ request: SelectRequest,
        _ body: ([SeriesDeletion]) async throws -> Void
    ) async throws {
        guard let retentionStore,
            try await removalHistory(of: request.tenant)?.hasRecoveredDeletions == true
        else { return }
        try await forEachPage(body) { last in
            try await retentionStore.recoveredDeletions(
                of: request.tenant,
                overlapping: request.range,
                after: last?.name ?? "",
                limit: Self.deletionsPerPage
            )
        }
    }

    private func forEachPage(
        _ body: ([SeriesDeletion]) async throws -> Void,
        read: (_ last: SeriesDeletion?) async throws -> [SeriesDeletion]
    ) async throws {
        var last: SeriesDeletion?
        repeat {
            try Task.checkCancellation()
            let page = try await QueryError.translating { [last] in try await read(last) }
            let memory = lists.part()
            defer { extendLifetime(memory) }
            try memory.charge(page.reduce(0) { $0 + $1.size })
            try await body(page)
            last = page.count < Self.deletionsPerPage ? nil : page.last
        } while last != nil
    }

    /// Decides which samples of ingesters are deleted or expired.
    func pendingRules(_ request: SelectRequest, _ known: [SeriesDeletion]) throws -> DeletionRules {
        try rules(known.filter { $0.phase != .done }).hiding(cutoffs(request))
    }

    /// Returns a reader of the blocks of a request, and the rules that say which samples of exactly these blocks are
    /// deleted or expired; see ``rules(_:_:_:)``.
    func blocksAndRules(
        _ request: SelectRequest,
        _ known: [SeriesDeletion]
    ) async throws -> (BlockReader, DeletionRules) {
        let found = try await QueryError.translating {
            try await blocks.store.blocks(of: request.tenant, overlapping: request.range)
        }
        let rules = try await rules(request, known, found)
        return (blocks.only(found), rules)
    }

    private func rules(_ deletions: [SeriesDeletion]) throws -> DeletionRules {
        guard !deletions.isEmpty else { return .none }
        let selectors = storedSelectors ?? CompiledSelectors(in: lists)
        return try DeletionRules(deletions, parse: selectors.matchers(of:))
    }
}
