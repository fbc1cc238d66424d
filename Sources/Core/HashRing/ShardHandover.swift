/// Keeps members in their tenant shards until queriers know the members that replace them.
///
/// When a member becomes read-only or leaves, another member replaces it in its shards. A querier with an outdated ring
/// still asks the old member, gets an answer, and does not ask the replacement. That querier would miss a write that
/// only replacements acknowledged.
///
/// This can happen only if so many members are replaced at once that their replacements alone form a write quorum. In
/// that case, the old members stay in their shards for `delay`. Times are milliseconds.
package struct ShardHandover: Sendable {
    private let quorum: Quorum
    private let delay: Int64
    /// The members that were eligible for tenant shards at the last read of the ring.
    private var placed: Set<String> = []
    /// The time at which each member was first seen to be no longer eligible.
    private var stops: [String: Int64] = [:]

    /// - Parameter delay: The time after which every querier knows a change of the ring.
    package init(quorum: Quorum, delay: Int64) {
        self.quorum = quorum
        self.delay = delay
    }

    /// Processes a new snapshot of the ring, and returns the members that must not be replaced yet.
    package mutating func update(
        _ members: [RingMember],
        byZone: Bool,
        at now: Int64
    ) -> Set<String> {
        stops = stops.filter { now - $0.value < delay }
        let stopped = members.filter { $0.state.takesReads && !$0.holdsPlaceInShards }
        for member in stopped where placed.contains(member.instance) {
            stops[member.instance] = now
        }
        placed = Set(members.lazy.filter(\.holdsPlaceInShards).map(\.instance))
        let recent = stopped.filter { stops[$0.instance] != nil }
        return recent.domainCount(byZone: byZone) < quorum.write ? [] : Set(recent.map(\.instance))
    }
}
