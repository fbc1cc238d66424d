/// Picks the ingesters that hold one tenant's series (shuffle sharding), so that two tenants share few ingesters.
///
/// In each zone the members are sorted by a hash of the tenant name and the instance name (rendezvous hashing; Thaler
/// and Ravishankar, 1998). The shard consists of the first members in this order, the same number from each zone.
///
/// The order depends only on the names, so every process picks the same members, and a tenant's larger shard contains
/// each of its smaller shards. If a member joins or leaves, at most one member of its zone changes in a shard.
public struct ShuffleShard: Sendable, Hashable {
    /// Number of members wanted; 0 means all.
    ///
    /// Rounded up to a multiple of the number of zones, and to at least the replication factor.
    public let size: Int
    private let seed: UInt64

    public init(tenant: String, size: Int) {
        precondition(size >= 0, "shard size \(size)")
        self.size = size
        seed = Self.seed(of: tenant)
    }

    /// The members that get the tenant's series, dead ones included; nil if all members do.
    ///
    /// A member that is leaving or read-only is replaced by the next member of its zone in the tenant's hash order.
    /// - Returns: Indexes in the ring's list of members, ascending.
    public func writers(of ring: HashRing, replicationFactor: Int) -> [Int]? {
        let eligible = ring.members.map(\.holdsPlaceInShards)
        guard let picked = pick(of: ring, replicationFactor, counting: eligible) else { return nil }
        let writers = picked.filter { eligible[$0] }
        return writers.count < eligible.count(where: \.self) ? writers : nil
    }

    /// The members that may have received series of the tenant in the past; nil if all members may have.
    ///
    /// - Parameter settled: For each member, whether it was eligible for shards during the whole period in question.
    ///   While a picked member was not eligible, the next member in the tenant's hash order may have received its
    ///   series, so that next member is picked too.
    /// - Returns: Indexes in the ring's list of members, ascending.
    public func readers(
        of ring: HashRing,
        replicationFactor: Int,
        settled: [Bool]
    ) -> [Int]? {
        let counted = zip(ring.members, settled).map { $0.holdsPlaceInShards && $1 }
        return pick(of: ring, replicationFactor, counting: counted)
    }

    /// The number of members in a shard, if each of `zoneCount` zones has enough members.
    public static func count(size: Int, replicationFactor: Int, zoneCount: Int) -> Int {
        let quota = quota(size: size, replicationFactor: replicationFactor, zoneCount: zoneCount)
        return quota * zoneCount
    }

    /// Number of tokens of each member on the ring of a shard.
    public static let tokenCount = 512

    /// The tokens that a member has on the ring of any tenant shard, ascending.
    ///
    /// The circle is divided into equal arcs, and the member gets one token in each arc. Every arc thus contains one
    /// token of each member of the shard, which keeps the members' shares within a few per cent of each other.
    ///
    /// - Parameter seed: The hash of the member's name, which determines the position of the token within each arc.
    static func tokens(of seed: UInt64) -> [UInt32] {
        (0..<UInt64(tokenCount)).map { arc in
            let place = mix(seed &+ (arc + 1) &* 0x9e37_79b9_7f4a_7c15)
            return UInt32(arc * arcSize + place % arcSize)
        }
    }

    private static let arcSize = RingArc.circle / UInt64(tokenCount)

    private static func quota(size: Int, replicationFactor: Int, zoneCount: Int) -> Int {
        (max(size, replicationFactor) - 1) / zoneCount + 1
    }

    /// Picks members of each zone in the tenant's order until the zone's quota is reached; only members marked in
    /// `counted` count towards the quota.
    private func pick(
        of ring: HashRing,
        _ replicationFactor: Int,
        counting counted: [Bool]
    ) -> [Int]? {
        guard size > 0 else { return nil }
        let counts = ring.membersByZone.map { $0.count { counted[$0] } }
        let zoneCount = counts.count { $0 > 0 }
        guard zoneCount > 0, size < counts.reduce(0, +) else { return nil }
        var quota = Self.quota(
            size: size,
            replicationFactor: replicationFactor,
            zoneCount: zoneCount
        )
        // If some zones have too few members, raise the quota, so that the other zones bring the shard up to at least
        // `replicationFactor` members.
        let most = ring.membersByZone.map(\.count).max() ?? 0
        while quota < most, counts.reduce(0, { $0 + min($1, quota) }) < replicationFactor {
            quota += 1
        }
        var picked: [Int] = []
        for (members, count) in zip(ring.membersByZone, counts) {
            guard count >= quota else {
                picked += members
                continue
            }
            var left = quota
            for (_, member) in order(members, of: ring) where left > 0 {
                picked.append(member)
                if counted[member] { left -= 1 }
            }
        }
        return picked.sorted()
    }

    private func order(_ members: [Int], of ring: HashRing) -> [(rank: UInt64, member: Int)] {
        members.map { (rank: Self.mix(seed &+ ring.shardSeeds[$0]), member: $0) }
            .sorted { ($0.rank, $0.member) < ($1.rank, $1.member) }
    }

    /// The hash of a name: FNV-1a of its bytes, followed by `mix`.
    ///
    /// It must never change, since processes of different versions must pick the same members.
    static func seed(of name: String) -> UInt64 {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01b3 }
        return mix(hash)
    }

    /// The finalizer of MurmurHash3.
    private static func mix(_ value: UInt64) -> UInt64 {
        var mixed = value
        mixed = (mixed ^ (mixed >> 33)) &* 0xff51_afd7_ed55_8ccd
        mixed = (mixed ^ (mixed >> 33)) &* 0xc4ce_b9fe_1a85_ec53
        return mixed ^ (mixed >> 33)
    }
}

extension RingMember {
    /// Whether shards may contain the member, which is the case if the member is expected to accept writes for a while.
    ///
    /// A restarted member stays in its shards, although it is pending at first.
    var holdsPlaceInShards: Bool {
        !tokens.isEmpty && state != .leaving && state != .readOnly
    }
}
