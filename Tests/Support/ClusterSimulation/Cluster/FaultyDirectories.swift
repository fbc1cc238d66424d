internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import MetricsModel

/// A planted bug: lets one ingester more be missing than is safe; see ``PlantedBug/tooManyMissingTolerated``.
struct TolerantDirectory: IngesterDirectory {
    let base: any IngesterDirectory

    func readers() -> ReadSet {
        var readers = base.readers()
        readers.tolerated += 1
        return readers
    }

    func refresh() async throws { try await base.refresh() }

    func refreshNow() async throws { try await base.refreshNow() }
}

/// A planted bug: asks only the members of a tenant's present shard; see ``PlantedBug/formerShardsForgotten``.
struct PresentShardDirectory: IngesterDirectory {
    let ring: RingWatch
    let limits: SimulatedLimits

    func readers() -> ReadSet { ring.readers() }

    func readers(of tenant: TenantID) -> ReadSet {
        let members = ring.ring.members
        var readers = ring.readers()
        guard let shard = limits.shards.writers(of: tenant, on: ring.ring) else { return readers }
        let names = Set(shard.map { members[$0].instance })
        readers.members.removeAll { !names.contains($0.instance) }
        readers.missing.removeAll { !names.contains($0.instance) }
        return readers
    }

    func refresh() async throws { try await ring.refresh() }

    func refreshNow() async throws { try await ring.refreshNow() }
}

/// A planted bug: the changes of the ring lack some members; see ``PlantedBug/newcomersUnreported``.
struct ClosedRing: RingStore {
    let base: any RingStore
    /// The members that changes may have.
    let instances: [String]

    func register(_ member: RingMember) async throws -> RingMember {
        try await base.register(member)
    }

    func heartbeat(_ member: RingMember) async throws { try await base.heartbeat(member) }

    func unregister(_ member: RingMember) async throws { try await base.unregister(member) }

    func members() async throws -> [RingMember] { try await base.members() }

    func changes(_ request: RingChanges.Request) async throws -> RingChanges {
        RingChanges(
            of: try await members().filter { instances.contains($0.instance) },
            for: request
        )
    }
}
