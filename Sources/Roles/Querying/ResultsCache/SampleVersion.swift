internal import ClusterInterface
internal import MetricsModel

/// Identifies the current state of a tenant's samples.
///
/// The state consists of the tenant's blocks, its deletions, and the changes to its samples in each ingester.
struct SampleVersion {
    /// The version of the samples in one time range.
    ///
    /// The version changes when samples arrive, leave memory or are deleted, and an old version never recurs.
    struct Part: Hashable {
        let blocks: [BlockID]
        /// The latest change in each ingester; see ``SampleChange/number``.
        let changes: [UInt64]
        /// The highest number among the deletions that the store returned for the query's time range; 0 if it returned
        /// none.
        let deletion: Int64
    }

    private let blocks: [BlockRecord]
    private let deletions: [SeriesDeletion]
    /// For each ingester, the changes to its samples, oldest first.
    private let changes: [[SampleChange]]

    init(blocks: [BlockRecord], deletions: [SeriesDeletion], changes: [[SampleChange]]) {
        self.blocks = blocks
        self.deletions = deletions
        self.changes = changes
    }

    /// The version of the samples in a time range, or nil if results for that range should not be cached.
    ///
    /// The result is nil if the version will probably change soon. It is also nil if an unprocessed deletion overlaps
    /// the range, because that deletion may hide samples without changing the version.
    func part(_ range: TimeRange) -> Part? {
        // The range that received the latest samples will probably receive more, so it is not cached.
        let isGrowing = changes.contains { $0.count > 1 && $0.last?.range.overlaps(range) == true }
        guard !isGrowing,
            deletions.allSatisfy({ $0.phase == .done || !$0.range.overlaps(range) })
        else { return nil }
        return Part(
            blocks: blocks.filter { $0.range.overlaps(range) }.map(\.id).sorted(),
            changes: changes.compactMap { one in one.last { $0.range.overlaps(range) }?.number },
            deletion: deletions.map(\.number).max() ?? 0
        )
    }
}

extension Fetcher {
    /// The version of a tenant's samples; nil if it is not known.
    ///
    /// It is harmless if samples change after the call. The query's results are then cached under the old version,
    /// which never recurs, so they are never used.
    func version(of tenant: TenantID, _ range: TimeRange) async -> SampleVersion? {
        do {
            let readers = try await currentReaders(of: tenant)
            // Ingesters are read before blocks, so that a sample that is flushed meanwhile is found at least once.
            let changes = try await ask(readers, within: nil) {
                try await $1.changes(of: tenant, in: range)
            }
            guard changes.isWhole, changes.answer.allSatisfy({ !$0.isEmpty }) else { return nil }
            return SampleVersion(
                blocks: try await blocks.store.blocks(of: tenant, overlapping: range),
                deletions: try await deletions?.latestDeletions(of: tenant, overlapping: range)
                    ?? knownDeletions,
                changes: changes.answer
            )
        } catch {
            // Ignore the error, because running the query will report it.
            return nil
        }
    }
}
