public import ClusterInterface
public import HashRing
public import MetricsModel

/// The ring as the distributor sees it; it is read once for each request.
public protocol RingView: Sendable {
    /// The newest ring; returns at once.
    func current() -> WriteTargets

    /// The part of the ring that a tenant's series go to.
    func current(for tenant: TenantID) -> WriteTargets
}

extension RingView {
    /// The default implementation, for rings without tenant shards.
    public func current(for tenant: TenantID) -> WriteTargets { current() }
}

/// The ring at one moment, with a client for each member.
public struct WriteTargets: Sendable {
    public let ring: HashRing
    /// The clients, by position in the ring's list of members.
    let clients: [any IngesterClient]
    /// For each member, the slot in ``KnownSeries`` that its name hashes to.
    let slots: [Int]
    /// Returns the current ``WriteBatch/outdatedRing`` for writes to these targets.
    package var outdatedRing: @Sendable () -> OutdatedRing? = { nil }

    /// - Parameter client: The client of a member. Its calls must end with an error if the ingester does not answer,
    ///   because the distributor has no timeout of its own.
    public init(ring: HashRing, client: (RingMember) -> any IngesterClient) {
        self.ring = ring
        clients = ring.members.map(client)
        slots = ring.members.map { Self.slot(of: $0.instance) }
    }

    private init(ring: HashRing, clients: [any IngesterClient], slots: [Int]) {
        self.ring = ring
        self.clients = clients
        self.slots = slots
    }

    /// The targets for a ring of only the given members, which are ascending positions in the ring's list of members.
    func restricted(to members: [Int]) -> WriteTargets {
        var part = WriteTargets(
            ring: ring.restricted(to: members),
            clients: members.map { clients[$0] },
            slots: members.map { slots[$0] }
        )
        part.outdatedRing = outdatedRing
        return part
    }

    /// Sends a batch to the member at this position in the ring's list of members.
    func write(_ batch: WriteBatch, to member: Int) async throws -> WriteAnswer {
        guard let outdated = outdatedRing() else { return try await clients[member].write(batch) }
        var batch = batch
        batch.outdatedRing = outdated
        return try await clients[member].write(batch)
    }

    private static func slot(of instance: String) -> Int {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in instance.utf8 { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01b3 }
        return Int((hash ^ hash >> 32) % UInt64(KnownSeries.slotCount))
    }
}
