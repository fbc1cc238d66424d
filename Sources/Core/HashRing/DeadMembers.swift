/// Finds dead members that can be removed from the ring without losing samples.
///
/// Other members have a copy of everything that a dead member acknowledged. The dead member stays on the ring while
/// these copies exist only in memory and in write-ahead logs. Queries then count it as missing, and so notice if the
/// loss of another member leaves too few copies.
///
/// The dead member can be removed once all other members have flushed the samples that they accepted before it died.
public struct DeadMembers: Sendable {
    /// The time at which this process first saw a member as dead, and the member's epoch at that time.
    private struct Sighting {
        var epoch: Int64
        var since: Int64
    }

    /// The heartbeat timeout in milliseconds.
    private let heartbeatTimeout: Int64
    private let quorum: Quorum
    private var sightings: [String: Sighting] = [:]

    /// The time in milliseconds that other processes need to notice a dead member and stop writing to it.
    static let margin: Int64 = 60_000

    /// - Parameter heartbeatTimeout: The milliseconds without a heartbeat after which a member counts as dead.
    public init(heartbeatTimeout: Int64, quorum: Quorum) {
        self.heartbeatTimeout = heartbeatTimeout
        self.quorum = quorum
    }

    /// Processes a new snapshot of the ring.
    ///
    /// A member counts as dead from the moment when this process first saw it dead, not from its last heartbeat. The
    /// last heartbeat may be too early, because a member keeps accepting writes while the ring store is unavailable and
    /// records no heartbeats.
    ///
    /// - Parameter now: Milliseconds of a monotonic clock.
    /// - Returns: Members that can be removed.
    public mutating func update(_ members: [RingMember], at now: Int64) -> [RingMember] {
        let dead = members.filter(isDead)
        var seen: [String: Sighting] = [:]
        for member in dead {
            let before = sightings[member.instance]
            seen[member.instance] =
                before?.epoch == member.epoch ? before : Sighting(epoch: member.epoch, since: now)
        }
        sightings = seen
        return dead.filter { member in
            guard let since = seen[member.instance]?.since else { return false }
            return reasonToKeep(member, among: members, deadFor: now - since) == nil
        }
    }

    /// Finds the dead members that stay on the ring only because the flushes of some tenants fail.
    ///
    /// The result maps each such member's instance name to the names of those tenants. Queries of all other tenants
    /// need no answer from the member, because the samples that it held for them are in blocks.
    ///
    /// - Parameter members: The members that were passed to the last ``update(_:at:)``.
    package func keptForTenants(among members: [RingMember], at now: Int64) -> [String: Set<String>]
    {
        guard members.contains(where: { $0.stalled != nil }) else { return [:] }
        var withoutStalled = members
        for (index, member) in members.enumerated() {
            let ages = [member.unstoredAge, member.stalled?.othersUnstoredAge]
            withoutStalled[index].unstoredAge = ages.compactMap(\.self).min()
        }
        var kept: [String: Set<String>] = [:]
        for member in members {
            guard let since = sightings[member.instance]?.since,
                reasonToKeep(member, among: withoutStalled, deadFor: now - since) == nil
            else { continue }
            let tenants = Self.others(of: member, among: members)
                .tenantsWithUnstoredSamples(olderThan: now - since - Self.margin)
            if tenants?.isEmpty == false { kept[member.instance] = tenants }
        }
        return kept
    }

    /// The members that may hold copies of the samples of `member`.
    private static func others(of member: RingMember, among members: [RingMember]) -> [RingMember] {
        members.filter { $0.instance != member.instance && $0.mayHoldSamples }
    }

    private func isDead(_ member: RingMember) -> Bool { member.heartbeatAge > heartbeatTimeout }

    /// Why a member cannot be removed; nil if it can.
    ///
    /// - Parameter deadFor: How long the member is known to have accepted no writes, in milliseconds.
    public func reasonToKeep(
        _ member: RingMember,
        among members: [RingMember],
        deadFor: Int64
    ) -> String? {
        guard isDead(member) else {
            return
                "its last heartbeat is \(member.heartbeatAge / 1000) s old, and it counts as dead after "
                + "\(heartbeatTimeout / 1000) s (ring.heartbeatTimeout)"
        }
        guard quorum.missingReadsTolerated > 0 else {
            return "with ring.replicationFactor 1 no other ingester has its samples"
        }
        let others = Self.others(of: member, among: members)
        guard !others.isEmpty else { return "no other ingester is on the ring" }
        for other in others {
            if let gap = other.gap, gap.startAge >= deadFor - Self.margin {
                return "\(other.instance) has lost samples that only this ingester may still have"
            }
            guard let age = other.unstoredAge else {
                return "\(other.instance) has not reported yet what it has stored"
            }
            guard age < deadFor - Self.margin else {
                return
                    "\(other.instance) may hold samples from before the death that are in no block yet"
            }
        }
        return nil
    }

    /// The period in which acknowledged samples may lose all their copies if a dead member is removed; nil if there is
    /// none.
    ///
    /// The write-ahead logs of all other dead members count as lost too, because those members may never return. Each
    /// log counts as lost up to the present, because its member may have accepted writes after its last heartbeat.
    public func loss(byRemoving member: RingMember, among members: [RingMember]) -> LogGap? {
        guard member.mayHoldSamples else { return nil }
        let holders = members.filter(\.mayHoldSamples)
        let gaps = holders.compactMap { other in
            (isDead(other) ? other.gapWithoutLog : other.gap).map { (other, $0) }
        }
        let hasZones = HashRing(members: holders) { _ in true }.hasZones(
            for: quorum.replicationFactor
        )
        let byZone = ZoneHistory(of: holders, hasZones: hasZones).countsByZone
        return member.gapWithoutLog.lostPart(among: gaps, quorum: quorum, byZone: byZone)
    }
}
