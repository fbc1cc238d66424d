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
        /// The time of the last read of the ring.
        var readAt: Int64 = 0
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
        watch.observe { [weak self, clock] event in
            self?.state.withLock { state in
                if case .read = event {
                    (state.hasStore, state.readAt, state.asking) = (true, clock.uptime, [])
                }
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
            state.announced = (announcedSince(state, at: now) ?? now)...now
        }
    }

    /// Throws if queries of the batch's tenant may still skip this ingester.
    func admit(_ batch: WriteBatch) async throws(IngesterError) {
        let tenant = batch.tenant
        let (hasStore, isAsked) = state.withLock { ($0.hasStore, $0.asking.contains(tenant)) }
        guard hasStore else { return try admitWithoutStore(batch) }
        guard !isAsked, isSkipped(by: tenant) else { return }
        let since = state.withLock { announcedSince($0, at: clock.uptime) }
        if let since, hasReachedQueriers(announcedAt: since) { return }
        if since == nil {
            do {
                try await watch.refreshNow()
                guard isSkipped(by: tenant) else { return }
                try await announce()
            } catch {
                return try admitWithoutStore(batch)
            }
        }
        try refuse("outside the tenant's shard, and queriers will ask it only in a few seconds")
    }

    /// Refuses a stray write that cannot be announced, if the sender's ring is much older than this ingester's.
    ///
    /// Other writes are admitted even if they look stray, because the sender may have a newer ring in which this
    /// ingester belongs to the tenant's shard.
    private func admitWithoutStore(_ batch: WriteBatch) throws(IngesterError) {
        guard let ring = batch.outdatedRing, watch.isAhead(of: ring),
            watch.isOutsideShard(of: batch.tenant, instance)
        else { return }
        // Admit the write if the gate held the lease when it lost the store. Queriers that have seen the lease ask all
        // ingesters until this ingester reports a flush, which it cannot do without the store.
        let since = state.withLock { announcedSince($0, at: $0.readAt) }
        if let since, hasReachedQueriers(announcedAt: since) { return }
        try refuse("outside the tenant's shard, and cannot tell queriers so without the database")
    }

    /// Whether no querier skips this ingester any more, if the lease has been held since `time`.
    ///
    /// Queriers read the leases once per `leases.interval`, and rely on one read for at most two intervals; see
    /// `ShardRounds`.
    private func hasReachedQueriers(announcedAt time: Int64) -> Bool {
        clock.uptime - time > 2 * leases.interval.milliseconds
    }

    private func refuse(_ reason: String) throws(IngesterError) {
        state.withLock { $0.refusedAt = clock.uptime }
        throw .notAcceptingWrites(state: reason)
    }

    private func isSkipped(by tenant: TenantID) -> Bool {
        if watch.strayTenants(among: [tenant], on: instance, margin: .short) == [tenant] {
            return true
        }
        state.withLock { _ = $0.asking.insert(tenant) }
        return false
    }

    /// The time since which the gate has held the lease without interruption; nil if it held none at `time`, or if the
    /// lease was about to expire then.
    private func announcedSince(_ state: State, at time: Int64) -> Int64? {
        let validity = (leases.interval * ShardRounds.leaseRounds / 2).milliseconds
        return state.announced.flatMap {
            time - $0.upperBound < validity ? $0.lowerBound : nil
        }
    }
}
