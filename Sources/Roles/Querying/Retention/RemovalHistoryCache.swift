internal import ClusterInterface
internal import MetricsModel
internal import Scheduling

/// Caches what the store records about past removals of a tenant's series: earlier retention policies, and recovered
/// deletions.
///
/// A recovered deletion is a deletion request that was found in the bucket when the catalog was recovered from there.
/// The tenant's ordinary deletion requests are not included.
final class RemovalHistoryCache: Sendable {
    struct History: Equatable {
        /// The policies that have removed series, and that are no longer in force.
        let formerRetentions: [AppliedRetention]
        let hasRecoveredDeletions: Bool
        /// The time at which the last recovery of the catalog from the bucket ended; see
        /// ``RetentionStore/lastRecovery()``.
        let recoveredAt: Int64
    }

    private struct Entry {
        let expiry: Duration
        /// The digest of the retention policy that was in force when the entry was read; a new policy invalidates the
        /// entry.
        let current: Int64?
        let history: History
    }

    static let lifetime = Duration.seconds(10)

    private let store: any RetentionStore
    private let losses: LossCopy?
    private let elapsed: @Sendable () -> Duration
    private let entries: ShardedCache<TenantID, Entry>

    init(
        _ store: any RetentionStore,
        losses: LossCopy?,
        clock: any Clock<Duration>,
        in ledger: MemoryLedger
    ) {
        (self.store, self.losses) = (store, losses)
        elapsed = Fetcher.stopwatch(clock)
        entries = ShardedCache(limit: 4 << 20, in: ledger)
    }

    func history(of tenant: TenantID, under policy: RetentionPolicy?) async throws -> History {
        let (now, current) = (elapsed(), policy?.digest)
        // Bypass the cache while the catalog still has to be recovered from the bucket. The recovery adds entries to
        // the history, and then queries stop warning about lost data. If the history were still cached from before the
        // recovery, queries would use outdated data without any warning.
        let awaitsRecovery = losses?.losses.contains { $0.cause == .objectsUnknown } ?? false
        if let entry = entries[tenant], entry.current == current, now < entry.expiry,
            !awaitsRecovery
        {
            return entry.history
        }
        let history = try await QueryError.translating {
            let applied = try await store.appliedRetentions(of: tenant)
            let recovered = try await store.recoveredDeletions(
                of: tenant,
                overlapping: .all,
                after: "",
                limit: 1
            )
            return History(
                formerRetentions: applied.filter { $0.digest != current },
                hasRecoveredDeletions: !recovered.isEmpty,
                recoveredAt: try await store.lastRecovery()
            )
        }
        entries.insert(
            Entry(
                expiry: awaitsRecovery ? now : now + Self.lifetime,
                current: current,
                history: history
            ),
            size: history.formerRetentions.reduce(256) { $0 + 64 + $1.text.utf8.count },
            for: tenant,
            of: tenant
        )
        return history
    }
}
