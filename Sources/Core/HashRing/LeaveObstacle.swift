/// Why a member may not leave the ring now.
package enum LeaveObstacle: Sendable, Equatable, CustomStringConvertible {
    /// A member of another failure domain is leaving or starting.
    case busy(instance: String, state: MemberState)
    /// Too few failure domains would accept writes.
    case noQuorum(left: Int, needed: Int)

    /// Finds the obstacle that keeps `instance` from leaving; returns nil if it may leave.
    ///
    /// Members of one zone may leave together. If there are fewer zones than the write quorum, each member counts as a
    /// separate zone.
    ///
    /// - Parameter silence: The heartbeat age in milliseconds above which a member may be dead and is not counted.
    package init?(for instance: String, among members: [RingMember], quorum: Quorum, silence: Int64)
    {
        guard let own = members.first(where: { $0.instance == instance }), own.state.takesWrites
        else { return nil }
        let holders = members.filter(\.mayHoldSamples)
        let byZone = Set(holders.map { Self.domain(of: $0, byZone: true) }).count >= quorum.write
        let others = holders.filter { $0.instance != instance && $0.heartbeatAge <= silence }
        let busy = others.first {
            $0.state != .active && $0.state != .readOnly
                && Self.domain(of: $0, byZone: byZone) != Self.domain(of: own, byZone: byZone)
        }
        if let busy {
            self = .busy(instance: busy.instance, state: busy.state)
            return
        }
        let left = Set(
            others.filter { $0.state == .active }.map { Self.domain(of: $0, byZone: byZone) }
        )
        guard left.count < quorum.write else { return nil }
        self = .noQuorum(left: left.count, needed: quorum.write)
    }

    package var description: String {
        switch self {
        case .busy(let instance, let state): "\(instance) is \(state.rawValue)"
        case .noQuorum(let left, let needed):
            "writes need \(needed) ingesters, in different zones if there are zones, and \(left) would be left"
        }
    }

    private static func domain(of member: RingMember, byZone: Bool) -> String {
        byZone && !member.zone.isEmpty ? "zone/" + member.zone : "instance/" + member.instance
    }
}
