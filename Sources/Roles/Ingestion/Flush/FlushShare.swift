public import HashRing
public import MetricsModel

/// The series that an ingester stores before the other replicas do: those for which it is the first replica.
///
/// Replicas hold the same samples, and one copy in the store is enough. Each ingester stores its share of a window at
/// once. Later it stores any of its other series that no replica has stored. If ingesters see different rings for a
/// moment, a series may be stored twice, but is never omitted.
public struct FlushShare: Sendable {
    private let ring: HashRing
    private let instance: String
    private let writers: @Sendable (TenantID, HashRing) -> [Int]?

    /// - Parameter writers: Returns the indices of the ring members that receive a tenant's series, or nil if all
    ///   members do.
    public init(
        ring: HashRing,
        instance: String,
        writers: @escaping @Sendable (TenantID, HashRing) -> [Int]? = { _, _ in nil }
    ) {
        self.ring = ring
        self.instance = instance
        self.writers = writers
    }

    /// This ingester's share of one tenant's series.
    func share(of tenant: TenantID) -> TenantShare {
        TenantShare(
            ring: writers(tenant, ring).map(ring.restricted(to:)) ?? ring,
            instance: instance
        )
    }

    /// The series of one tenant that an ingester stores first.
    struct TenantShare: Sendable {
        private let ring: HashRing
        /// Position in the ring's list of members; nil if the ingester is not a member.
        private let member: Int?

        init(ring: HashRing, instance: String) {
            self.ring = ring
            member = ring.members.firstIndex { $0.instance == instance }
        }

        func contains(_ fingerprint: Fingerprint) -> Bool {
            guard let member else { return false }
            return ring.replicas(for: fingerprint.token, replicationFactor: 1).first == member
        }
    }
}
