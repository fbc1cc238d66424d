internal import ClusterInterface
internal import HashRing
internal import MetricsModel

/// The members that may have unflushed samples, according to one read of the ring.
struct RingReaders: Sendable {
    /// Whether a query can ask a member.
    private enum Reader {
        case member(ReadSet.Member)
        case missing(ReadSet.Missing)
    }

    private let ring: HashRing
    /// One entry for each ring member, in the order of the ring's member list; nil for a member that holds no samples.
    private let readers: [Reader?]
    private let tolerated: Int
    /// How far back a query has to look for former members of tenant shards.
    var lookBack: RingHistory.LookBack
    /// See ``ReadSet/knownSince``.
    var knownSince: Int64
    /// See ``DeadMembers/keptForTenants(among:at:)``.
    var keptForTenants: [String: Set<String>] = [:]

    /// - Parameters:
    ///   - byZone: Whether missing answers are counted by zone.
    ///   - tolerated: See ``ReadSet/tolerated``.
    init(
        of ring: HashRing,
        byZone: Bool,
        tolerated: Int,
        lookBack: RingHistory.LookBack,
        knownSince: Int64,
        client: (RingMember) -> any IngesterClient
    ) {
        self.ring = ring
        self.tolerated = tolerated
        self.lookBack = lookBack
        self.knownSince = knownSince
        readers = ring.members.indices.map { index in
            let member = ring.members[index]
            guard member.mayHoldSamples else { return nil }
            let domain = ring.failureDomain(of: index, byZone: byZone)
            guard member.state.takesReads else {
                return .missing(ReadSet.Missing(instance: member.instance, domain: domain))
            }
            var reader = ReadSet.Member(
                instance: member.instance,
                domain: domain,
                client: client(member)
            )
            reader.zone = member.zone
            return .member(reader)
        }
    }

    /// The members that may have samples of any tenant.
    var all: ReadSet { readSet(readers) }

    /// The members that may have samples of one tenant.
    func readers(of tenant: TenantID, by shards: TenantShards) -> ReadSet {
        let picked = shards.readers(of: tenant, on: ring, lookBack)
        var set = readSet(picked?.map { readers[$0] } ?? readers)
        guard !keptForTenants.isEmpty else { return set }
        set.skipped = set.instances.filter { keptForTenants[$0]?.contains(tenant.name) == false }
        set.members.removeAll { [skipped = set.skipped] in skipped.contains($0.instance) }
        set.missing.removeAll { [skipped = set.skipped] in skipped.contains($0.instance) }
        return set
    }

    private func readSet(_ readers: [Reader?]) -> ReadSet {
        var set = ReadSet(members: [], missing: [], tolerated: tolerated, knownSince: knownSince)
        for reader in readers {
            switch reader {
            case .member(let member): set.members.append(member)
            case .missing(let missing): set.missing.append(missing)
            case nil: break
            }
        }
        return set
    }
}
