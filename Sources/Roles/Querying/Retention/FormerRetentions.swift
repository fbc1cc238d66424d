internal import ClusterInterface
internal import MetricsModel
internal import Scheduling

/// Caches the retention policies that have removed series of a tenant, and that are no longer in force.
final class FormerRetentions: Sendable {
    private struct Entry {
        let readAt: Duration
        /// The digest of the policy that was in force at the read; a change invalidates the entry.
        let current: Int64?
        let former: [AppliedRetention]
    }

    private static let lifetime = Duration.seconds(10)

    private let store: any RetentionStore
    private let elapsed: @Sendable () -> Duration
    private let entries: ShardedCache<TenantID, Entry>

    init(_ store: any RetentionStore, clock: any Clock<Duration>, in ledger: MemoryLedger) {
        self.store = store
        elapsed = Fetcher.stopwatch(clock)
        entries = ShardedCache(limit: 4 << 20, in: ledger)
    }

    func all(
        of tenant: TenantID,
        besides policy: RetentionPolicy?
    ) async throws -> [AppliedRetention] {
        let (now, current) = (elapsed(), policy?.digest)
        if let entry = entries[tenant], entry.current == current, now - entry.readAt < Self.lifetime
        {
            return entry.former
        }
        let former = try await QueryError.translating {
            try await store.appliedRetentions(of: tenant)
        }
        .filter { $0.digest != current }
        let size = former.reduce(256) { $0 + 64 + $1.text.utf8.count }
        entries.insert(
            Entry(readAt: now, current: current, former: former),
            size: size,
            for: tenant,
            of: tenant
        )
        return former
    }
}
