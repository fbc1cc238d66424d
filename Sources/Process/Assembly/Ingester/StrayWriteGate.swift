internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import MetricsModel
internal import Synchronization

/// Refuses writes outside a tenant's shard until all queriers have had time to see their announcement.
///
/// Times are the uptime in milliseconds.
final class StrayWriteGate: Sendable {
    private struct State {
        /// Whether the last read of the ring has succeeded.
        var hasStore = false
        /// The tenants whose queries ask this ingester, as far as they were checked since that read.
        var asking: Set<TenantID> = []
        /// From the first to the latest of the announcements whose leases overlap.
        var announced: ClosedRange<Int64>?
        var refusedAt: Int64?
    }

    private let watch: RingWatch
    private let instance: String
    private let leases: ShardLeases
    private let clock: any ProcessClock
    private let state = Mutex(State())

    /// How long after a refusal the sender's next attempt is expected.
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

    /// Whether the announcement has to be renewed, so that the retry of a refused write succeeds.
    var expectsRetry: Bool {
        state.withLock { $0.refusedAt }.map { clock.uptime - $0 < Self.retryTime } ?? false
    }

    /// Makes queriers ask all ingesters.
    func announce() async throws {
        try await leases.announce(ShardLeases.strayDigest)
        state.withLock { state in
            let now = clock.uptime
            state.announced = (announcedSince(state) ?? now)...now
        }
    }

    /// Without the store, all writes pass, because the writer's ring may be newer than that of this ingester.
    func admit(_ tenant: TenantID) async throws(IngesterError) {
        guard state.withLock({ $0.hasStore && !$0.asking.contains(tenant) }), isSkipped(by: tenant)
        else { return }
        let since = state.withLock { announcedSince($0) }
        // A querier relies on its last look at the leases for two intervals; see `ShardRounds`.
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

    /// Returns nil if the last announcement may expire soon.
    private func announcedSince(_ state: State) -> Int64? {
        let validity = (leases.interval * ShardRounds.leaseRounds / 2).milliseconds
        return state.announced.flatMap {
            clock.uptime - $0.upperBound < validity ? $0.lowerBound : nil
        }
    }
}
