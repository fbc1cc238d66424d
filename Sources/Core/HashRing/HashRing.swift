/// The members of the ring and their tokens at one moment.
///
/// A token marks the end of the arc that its member owns. A series belongs to the member with the first token at or
/// after the series' own token, clockwise. Its other copies go to the members that follow.
public struct HashRing: Sendable {
    /// The members, sorted by instance.
    ///
    /// Their ages, such as ``RingMember/heartbeatAge``, are as of the time when this ring was built.
    public let members: [RingMember]
    /// For each member, whether it gets series.
    public let isHealthy: [Bool]
    /// The positions on the ring, sorted by token.
    ///
    /// If two members hold the same token, it belongs to the one whose instance sorts first.
    private let points: [RingPoint]
    /// A lookup table that maps the upper bits of a token to the index in ``points`` at which the search for its owner
    /// starts.
    private let buckets: [UInt32]
    private let bucketShift: UInt32
    /// The number of healthy members that hold tokens.
    public let healthyCount: Int
    /// The number of zones with at least one healthy member that holds tokens.
    private let healthyZoneCount: Int
    /// For each member, a number that identifies its zone.
    ///
    /// A member without a zone counts as a zone of its own.
    private let zones: [UInt32]
    /// The number of zones with at least one member that holds tokens, whether it is healthy or not.
    ///
    /// If ``isPart`` is true, this is the number for the whole ring.
    private let zoneCount: Int

    /// Whether this ring contains only a subset of another ring's members; see ``restricted(to:)``.
    public let isPart: Bool
    /// The indexes of the members that hold tokens, grouped by zone name; members without a zone form one group.
    ///
    /// Tenant shards are picked from these groups. The list is empty if ``isPart`` is true.
    let membersByZone: [[Int]]
    /// For each member, a hash of its name, from which shuffle sharding derives its choices; empty if ``isPart`` is
    /// true.
    let shardSeeds: [UInt64]

    /// - Parameter isHealthy: Whether a member may get series now, by its state and its last heartbeat. An unhealthy
    ///   member keeps its tokens, and its series go to the members that follow.
    public init(members: [RingMember], isHealthy: (RingMember) -> Bool) {
        let members = members.sorted { $0.instance < $1.instance }
        self.init(
            members: members,
            isHealthy: members.map(isHealthy),
            zones: Self.zoneNumbers(members),
            zoneCount: nil,
            tokens: { members[$0].tokens }
        )
    }

    /// Returns a ring that contains only the given members, with different tokens.
    ///
    /// The original tokens are not reused because they balance only the whole ring: within a small subset, the members'
    /// shares of series would differ by up to 30 %. The members keep their failure domains.
    ///
    /// - Parameter positions: Indexes in the list of members, ascending.
    public func restricted(to positions: [Int]) -> HashRing {
        HashRing(
            members: positions.map { members[$0] },
            isHealthy: positions.map { isHealthy[$0] },
            zones: positions.map { zones[$0] },
            zoneCount: zoneCount,
            tokens: { ShuffleShard.tokens(of: shardSeeds[positions[$0]]) }
        )
    }

    /// - Parameters:
    ///   - members: The members, sorted by instance.
    ///   - zoneCount: The number of zones of the whole ring; nil if these members are the whole ring.
    ///   - tokens: Returns the ascending tokens of the member at an index.
    private init(
        members: [RingMember],
        isHealthy: [Bool],
        zones: [UInt32],
        zoneCount: Int?,
        tokens: (Int) -> [UInt32]
    ) {
        // Each entry packs a token and its owner into one integer. Each member's tokens are sorted already, which makes
        // the sort fast.
        var entries: [UInt64] = []
        for position in members.indices {
            for token in tokens(position) { entries.append(UInt64(token) << 32 | UInt64(position)) }
        }
        entries.sort()
        var points: [RingPoint] = []
        points.reserveCapacity(entries.count)
        for entry in entries {
            let token = UInt32(truncatingIfNeeded: entry >> 32)
            let owner = UInt32(truncatingIfNeeded: entry)
            guard points.last?.token != token else { continue }
            points.append(
                RingPoint(
                    token: token,
                    member: owner,
                    zone: isHealthy[Int(owner)] ? zones[Int(owner)] : RingPoint.unhealthy
                )
            )
        }
        var hasToken = [Bool](repeating: false, count: members.count)
        for point in points { hasToken[Int(point.member)] = true }
        let placed = members.indices.filter { hasToken[$0] }
        let eligible = placed.filter { isHealthy[$0] }

        self.members = members
        self.isHealthy = isHealthy
        self.points = points
        healthyCount = eligible.count
        healthyZoneCount = Set(eligible.map { zones[$0] }).count
        self.zones = zones
        self.zoneCount = zoneCount ?? Set(placed.map { zones[$0] }).count
        (buckets, bucketShift) = Self.makeBuckets(points)
        // A restricted ring needs neither `membersByZone` nor `shardSeeds`, because tenant shards are picked only from
        // the whole ring.
        isPart = zoneCount != nil
        membersByZone =
            isPart ? [] : Dictionary(grouping: placed) { members[$0].zone }.map(\.value)
        shardSeeds = isPart ? [] : members.map { ShuffleShard.seed(of: $0.instance) }
    }

    /// Returns the ring for a newly read list of members.
    ///
    /// If only the members' ages have changed, the method returns this ring unchanged. Building a ring of half a
    /// million tokens takes 0.1 s, which is too long to repeat for each heartbeat.
    public func updated(
        _ members: [RingMember],
        isHealthy: (RingMember) -> Bool
    ) -> HashRing {
        let sorted = members.sorted { $0.instance < $1.instance }
        let isSame =
            self.members.elementsEqual(sorted) { $0.isPlaced(as: $1) }
            && self.isHealthy.elementsEqual(sorted.lazy.map(isHealthy))
        return isSame ? self : HashRing(members: sorted, isHealthy: isHealthy)
    }

    /// The replicas of a series: `replicationFactor` distinct healthy members, clockwise from the token.
    ///
    /// A zone gets a second replica only after every zone with a healthy member has a first one, and so on. If fewer
    /// than `replicationFactor` members are healthy, fewer replicas are returned.
    ///
    /// The search allocates nothing. It takes only a few steps if neighbouring tokens belong to different zones, which
    /// ``TokenChoice`` ensures.
    public func replicas(for token: UInt32, replicationFactor: Int) -> ReplicaSet {
        var replicas = ReplicaSet()
        let wanted = min(replicationFactor, healthyCount)
        guard wanted > 0 else { return replicas }
        let start = index(ofOwner: token)
        var zones = SIMD8<UInt32>(repeating: RingPoint.unhealthy)
        walkOncePerZone(
            from: start,
            wanted: min(wanted, healthyZoneCount),
            zones: &zones,
            into: &replicas
        )
        // Each further walk around the ring allows one more replica per zone.
        var zoneAllowance = 2
        while replicas.count < wanted {
            walk(
                from: start,
                wanted: min(wanted, zoneAllowance * healthyZoneCount),
                zoneAllowance: zoneAllowance,
                zones: &zones,
                into: &replicas
            )
            zoneAllowance += 1
        }
        return replicas
    }

    /// The replicas that all series share; nil if there are more healthy members than the replication factor.
    ///
    /// Sorted by index, not in ring order.
    public func commonReplicas(replicationFactor: Int) -> ReplicaSet? {
        guard healthyCount <= replicationFactor else { return nil }
        return ReplicaSet(replicas(for: 0, replicationFactor: replicationFactor).sorted())
    }

    /// The failure domain of a member: its zone if the ring has at least `replicationFactor` zones, else the member
    /// alone.
    ///
    /// Acknowledgements and missing answers are counted by failure domain. Two copies of a sample may be in the same
    /// zone because another zone was down, but their acknowledgements count only once. A quorum therefore spans several
    /// zones, and the loss of one zone never loses all acknowledged copies.
    public func failureDomain(of member: Int, replicationFactor: Int) -> UInt32 {
        failureDomain(of: member, byZone: hasZones(for: replicationFactor))
    }

    /// The failure domain of a member for reads: its zone if `byZone` is true, else the member alone.
    ///
    /// - Parameter byZone: The value of ``ZoneHistory/countsByZone``.
    public func failureDomain(of member: Int, byZone: Bool) -> UInt32 {
        byZone ? zones[member] : UInt32(member)
    }

    /// Whether the ring has at least `replicationFactor` zones.
    public func hasZones(for replicationFactor: Int) -> Bool { zoneCount >= replicationFactor }

    /// The share of the token range that each member owns, healthy or not, from 0 to 1.
    public var ownership: [Double] {
        var owned = [UInt64](repeating: 0, count: members.count)
        guard var previous = points.last?.token else { return owned.map { _ in 0 } }
        for point in points {
            owned[Int(point.member)] += RingArc.size(from: previous, to: point.token)
            previous = point.token
        }
        return owned.map { Double($0) / Double(RingArc.circle) }
    }

    private func walkOncePerZone(
        from start: Int,
        wanted: Int,
        zones: inout SIMD8<UInt32>,
        into replicas: inout ReplicaSet
    ) {
        var index = start
        while replicas.count < wanted {
            let point = points[index]
            index = index + 1 == points.count ? 0 : index + 1
            guard point.zone != RingPoint.unhealthy,
                !any(zones .== SIMD8(repeating: point.zone))
            else { continue }
            zones[replicas.count] = point.zone
            replicas.append(Int(point.member))
        }
    }

    private func walk(
        from start: Int,
        wanted: Int,
        zoneAllowance: Int,
        zones: inout SIMD8<UInt32>,
        into replicas: inout ReplicaSet
    ) {
        var index = start
        for _ in 0..<points.count {
            guard replicas.count < wanted else { return }
            let point = points[index]
            index = index + 1 == points.count ? 0 : index + 1
            let member = Int(point.member)
            guard point.zone != RingPoint.unhealthy, !replicas.contains(member) else { continue }
            let inZone = (0..<replicas.count).count { zones[$0] == point.zone }
            guard inZone < zoneAllowance else { continue }
            zones[replicas.count] = point.zone
            replicas.append(member)
        }
    }

    /// The index of the first point at or after a token, wrapping around at the end of the ring.
    private func index(ofOwner token: UInt32) -> Int {
        var index = Int(buckets[Int(token >> bucketShift)])
        while index < points.count, points[index].token < token { index += 1 }
        return index == points.count ? 0 : index
    }

    /// Builds the lookup table, with about one bucket per token so that the search within a bucket is short.
    private static func makeBuckets(_ points: [RingPoint]) -> (buckets: [UInt32], shift: UInt32) {
        var bits: UInt32 = 1
        while bits < 24, 1 << bits < points.count { bits += 1 }
        let shift = 32 - bits
        var buckets = [UInt32](repeating: 0, count: 1 << Int(bits))
        var index = 0
        for bucket in buckets.indices {
            while index < points.count, Int(points[index].token >> shift) < bucket { index += 1 }
            buckets[bucket] = UInt32(index)
        }
        return (buckets, shift)
    }

    /// For each member, a number that identifies its zone; the numbers start at 0.
    ///
    /// A member with an empty zone name gets a zone of its own.
    private static func zoneNumbers(_ members: [RingMember]) -> [UInt32] {
        var numbers: [String: UInt32] = [:]
        var next: UInt32 = 0
        return members.map { member in
            if !member.zone.isEmpty, let number = numbers[member.zone] { return number }
            defer { next += 1 }
            if !member.zone.isEmpty { numbers[member.zone] = next }
            return next
        }
    }
}

/// One token on the ring, stored together with all fields that ``HashRing/replicas(for:replicationFactor:)`` reads.
private struct RingPoint {
    /// The sentinel zone number that marks unhealthy members, so that the search for replicas skips them.
    static let unhealthy = UInt32.max

    var token: UInt32
    /// Index in the list of members.
    var member: UInt32
    /// The number that identifies the member's zone, or ``unhealthy``.
    var zone: UInt32
}

/// Arithmetic on the circle of 2³² tokens.
enum RingArc {
    static let circle: UInt64 = 1 << 32

    /// Number of tokens after `start` up to and including `end`; the whole circle if they are equal.
    static func size(from start: UInt32, to end: UInt32) -> UInt64 {
        start == end ? circle : UInt64(end &- start)
    }
}
