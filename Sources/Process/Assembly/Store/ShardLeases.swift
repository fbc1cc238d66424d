internal import ClusterInterface
internal import ClusterMembership
internal import MetricsModel
internal import StorageSchema

/// The leases by which processes announce digests of their shard sizes.
struct ShardLeases: Sendable {
    static let prefix = "processes/shards/"
    /// The digest that an ingester announces after a write outside a tenant's shard; see ``StrayWriteWatch``.
    ///
    /// It differs from every real digest of shard sizes, so announcing it makes every querier ask all ingesters.
    static let strayDigest = "stray"

    /// The time between two rounds of announcing and comparing.
    let interval: Duration
    private let store: any RoleStore
    private let clock: any ProcessClock

    init(_ builder: RoleBuilder) {
        interval = min(builder.settings.membership.limitsInterval / 2, .seconds(5))
        store = builder.store
        clock = builder.clock
    }

    func announce(_ digest: String) async throws {
        // All processes with the same digest use the same lease names, and a lease cannot be acquired again while it is
        // held. To keep the digest announced without a gap, the processes rotate through four lease names, whose leases
        // overlap in time.
        let turn = clock.wallClock / max(1, (interval * 3).milliseconds) % 4
        _ = try await store.acquireLease(
            "\(Self.prefix)\(digest)/\(turn)",
            of: KnownProcess.leaseTenant,
            holder: digest,
            lasting: interval * ShardRounds.leaseRounds
        )
    }
}
