internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import MetricsModel
internal import Synchronization

/// Refuses a tenant's writes as long as queries of that tenant may skip this ingester.
///
/// Queries skip an ingester that is outside the tenant's shard. If this ingester gets a write for a tenant whose shard
/// does not include it, the gate acquires a lease that tells queriers to ask all ingesters. The gate admits the
/// tenant's writes once queriers have had time to see the lease. Times are the process uptime in milliseconds.
final class StrayWriteGate: Sendable {
    private struct State {
        /// Whether the last read of the ring has succeeded.
        var hasStore = false
        /// The tenants whose queries are known to include this ingester; cleared at each read of the ring.
        var asking: Set<TenantID> = []
        /// The period for which the gate has held the lease without interruption, up to the last renewal.
        var announced: ClosedRange<Int64>?
        var refusedAt: Int64?
    }

    private let watch: RingWatch
    private let instance: String
    private let leases: ShardLeases
    private let clock: any ProcessClock
    private let state = Mutex(State())

    /// For how long after a refused write the gate expects the client to retry, in milliseconds.
    private static let retryTime: Int64 = 3_600_000

    init(on watch: RingWatch, _ builder: RoleBuilder) {
        (self.watch, instance, clock) = (watch, builder.settings.instanceID, builder.clock)
        leases = ShardLeases(builder)
        watch.observe { [weak self] event in
            self?.state.withLock { state in
                if case .read = event { (state.hasStore, state.asking) = (true, []) }
                if case .readingFailed = event { state.hasStore = false }
            }
        }
    }

    /// Whether a client may still retry a refused write.
    ///
    /// As long as it may, the lease has to be renewed so that the retry is admitted.
    var expectsRetry: Bool {
        state.withLock { $0.refusedAt }.map { clock.uptime - $0 < Self.retryTime } ?? false
    }

    /// Acquires the lease that makes queriers ask all ingesters.
    func announce() async throws {
        try await leases.announce(ShardLeases.strayDigest)
        state.withLock { state in
            let now = clock.uptime
            state.announced = (announcedSince(state) ?? now)...now
        }
    }

    /// Throws if queries of the tenant may still skip this ingester.
    ///
    /// While the store is unavailable, all writes are admitted. This ingester cannot read the ring then, and the writer
    /// may have a newer ring in which this ingester belongs to the tenant's shard.
    func admit(_ tenant: TenantID) async throws(IngesterError) {
        guard state.withLock({ $0.hasStore && !$0.asking.contains(tenant) }), isSkipped(by: tenant)
        else { return }
        let since = state.withLock { announcedSince($0) }
        // Queriers read the leases once per `leases.interval`, and rely on one read for at most two intervals; see
        // `ShardRounds`. If the lease has been held for longer than that, no querier skips this ingester any more.
        if let since, clock.uptime - since > 2 * leases.interval.milliseconds { return }
        if since == nil {
            guard (try? await watch.refreshNow()) != nil, isSkipped(by: tenant),
                (try? await announce()) != nil
            else { return }
        }
        state.withLock { $0.refusedAt = clock.uptime }
        throw .notAcceptingWrites(
            state: "outside the tenant's shard, and queriers will ask it only in a few seconds"
        )
    }

    private func isSkipped(by tenant: TenantID) -> Bool {
        if watch.strayTenants(among: [tenant], on: instance, margin: .short) == [tenant] {
            return true
        }
        state.withLock { _ = $0.asking.insert(tenant) }
        return false
    }

    /// The time since which the gate has held the lease without interruption; nil if it holds none, or if the lease may
    /// expire soon.
    private func announcedSince(_ state: State) -> Int64? {
        let validity = (leases.interval * ShardRounds.leaseRounds / 2).milliseconds
        return state.announced.flatMap {
            clock.uptime - $0.upperBound < validity ? $0.lowerBound : nil
        }
    }
}
