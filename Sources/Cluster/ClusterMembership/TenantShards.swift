package import ClusterInterface
package import HashRing
package import MetricsModel
internal import Synchronization

/// The sizes of all tenants' shards, and the sizes that were in force recently.
///
/// Queries use a new size at once, but writes use it only after a delay. So queries already ask an ingester by the time
/// that it gets a tenant's samples.
package final class TenantShards: Sendable {
    private let limits: LimitsTable
    private let isRead: @Sendable () -> Bool
    private let clock: any ProcessClock
    private let sizes = Mutex(ShardSizes())
    /// The uptime at which each ``digest`` was last seen.
    ///
    /// `own` holds the digests that this process has used recently. `foreign` holds the digests of other processes that
    /// were not in `own` when they were seen.
    private let digests = Mutex((own: [String: Int64](), foreign: [String: Int64]()))
    /// The uptime at which the last comparison of shard sizes with other processes expires.
    private let trustedUntil = Atomic<Int64>(.max)
    /// Whether other processes may not have noticed this process's shard sizes yet.
    private let areUnannounced = Atomic(false)
    /// The time in milliseconds for which writes keep using the old shard size after queries have adopted a new one.
    private let delay: Int64
    /// The maximum time in milliseconds between two processes learning of the same change to the ring or the limits.
    let lag: Int64
    private let replicationFactor: Int

    /// The number of reloads of the limits (from the overrides file and the store) within which all processes of a
    /// cluster must have learned of a changed limit.
    private static let reloads = 12
    /// The number of polls of the ring within which all processes that can reach the store must have learned of a
    /// change to the ring.
    private static let polls = 12

    /// - Parameter isRead: Returns whether the limits have been read. Shard sizes from before the first read are not
    ///   recorded as former sizes, because no process has used them.
    package init(
        _ limits: LimitsTable,
        isRead: @escaping @Sendable () -> Bool = { true },
        settings: MembershipSettings,
        clock: any ProcessClock
    ) {
        self.limits = limits
        self.isRead = isRead
        self.clock = clock
        replicationFactor = settings.replicationFactor
        delay = (settings.limitsInterval * Self.reloads).milliseconds
        lag = 2 * delay + (settings.pollInterval * Self.polls).milliseconds
        limits.observe { [weak self] in self?.note($0) }
    }

    /// Whether the tenants' limits, which contain the shard sizes, have been read.
    package var areKnown: Bool { isRead() }

    /// Whether writes may use the shard sizes: the sizes have been read, and other processes have had time to notice
    /// them.
    package var areUsable: Bool { areKnown && !areUnannounced.load(ordering: .relaxed) }

    /// Records whether other processes have had time to notice this process's shard sizes.
    package func setAnnounced(_ areAnnounced: Bool) {
        areUnannounced.store(!areAnnounced, ordering: .relaxed)
    }

    /// Sets the uptime after which queries go to all ingesters, because by then a process with different shard sizes
    /// may have begun to write unnoticed.
    package func trust(until time: Int64) { trustedUntil.store(time, ordering: .relaxed) }

    /// A hash of the shard sizes of all tenants.
    package var digest: String {
        let usual = limits.defaults.ingestionTenantShardSize
        var hash: UInt64 = 0
        for (tenant, own) in limits.overrides where own.ingestionTenantShardSize != usual {
            hash &+= withUnsafeBytes(of: own.ingestionTenantShardSize.littleEndian) {
                Fingerprint(seed: TenantSeed(tenant), key: $0).low
            }
        }
        return "\(usual)-\(hash)"
    }

    /// Returns whether another process writes with shard sizes that this process has not used recently.
    ///
    /// If so, queries ask all ingesters until the samples written with those sizes are in blocks, or until this process
    /// has adopted the same sizes.
    ///
    /// - Parameter others: The ``digest`` of each writing process.
    package func compare(with others: [String]) -> Bool {
        let (own, now) = (digest, clock.uptime)
        return digests.withLock { digests in
            digests.own = digests.own.filter { $0.value >= now - delay }
            digests.own[own] = now
            digests.foreign[own] = nil
            let different = others.filter { digests.own[$0] == nil }
            for other in different { digests.foreign[other] = now }
            return !different.isEmpty
        }
    }

    /// The size of the shard that a tenant's series are written to; 0 for all ingesters.
    package func writtenSize(of tenant: TenantID) -> Int {
        let present = limits.limits(for: tenant).ingestionTenantShardSize
        let time = clock.uptime - delay
        return sizes.withLock { $0.size(of: tenant.name, at: time, now: present) }
    }

    /// The indexes of the ring members that a tenant's series are written to; nil for all members.
    package func writers(of tenant: TenantID, on ring: HashRing) -> [Int]? {
        ShuffleShard(tenant: tenant.name, size: writtenSize(of: tenant))
            .writers(of: ring, replicationFactor: replicationFactor)
    }

    /// The indexes of the ring members that may have unflushed samples of a tenant; nil for all members.
    func readers(
        of tenant: TenantID,
        on ring: HashRing,
        _ lookBack: RingHistory.LookBack
    ) -> [Int]? {
        // Read the current limit before reading `sizes`. When the limit changes, its former value is recorded in
        // `sizes` before the new value takes effect. Reading in this order therefore misses no size.
        let present = limits.limits(for: tenant).ingestionTenantShardSize
        guard let since = lookBack.since, clock.uptime <= trustedUntil.load(ordering: .relaxed),
            digests.withLock({ $0.foreign.values.allSatisfy { $0 < since } })
        else { return nil }
        let size = sizes.withLock { $0.largest(of: tenant.name, since: since, now: present) }
        return lookBack.readers(
            of: ShuffleShard(tenant: tenant.name, size: size),
            on: ring,
            replicationFactor: replicationFactor
        )
    }

    /// Forgets the shard sizes that went out of force before `time`, unless writes may still use them.
    func forget(before time: Int64) {
        let time = min(time, clock.uptime - delay)
        sizes.withLock { $0.forget(before: time) }
        digests.withLock { $0.foreign = $0.foreign.filter { $0.value >= time } }
    }

    private func note(_ change: LimitsTable.Change) {
        guard areKnown else { return }
        let now = clock.uptime
        sizes.withLock { sizes in
            for tenant in Set(change.former.keys).union(change.coming.keys) {
                let former = (change.former[tenant] ?? change.defaults).ingestionTenantShardSize
                let coming = (change.coming[tenant] ?? change.defaults).ingestionTenantShardSize
                if former != coming { sizes.note(former, of: tenant.name, until: now) }
            }
        }
    }
}
