/// How many further failures a ring can tolerate before writes or queries are refused.
package struct FailureMargin: Sendable, Equatable {
    /// The number of ingesters or zones that may fail; negative if requests are refused already.
    package let count: Int
    /// Whether all ingesters of a zone count as one failure.
    package let isByZone: Bool
    /// Whether new samples get as many independent copies as the replication factor says.
    let hasAllCopies: Bool

    /// - Parameters:
    ///   - unreachable: The names of members to which no connection can be made, whatever their heartbeats say.
    ///   - readsByZone: See ``ZoneHistory/countsByZone``. If it is nil because the caller keeps no history of the ring,
    ///     the value is derived from `members` alone.
    package init(
        _ members: [ShownMember],
        unreachable: Set<String> = [],
        replicationFactor: Int,
        readsByZone: Bool? = nil
    ) {
        func domainCount(byZone: Bool, where fits: (ShownMember) -> Bool) -> Int {
            members.filter(fits).map(\.member).domainCount(byZone: byZone)
        }
        let quorum = Quorum(replicationFactor: replicationFactor)
        let hasZones = domainCount(byZone: true) { !$0.member.tokens.isEmpty } >= replicationFactor
        let byZone =
            readsByZone ?? ZoneHistory(of: members.map(\.member), hasZones: hasZones).countsByZone
        let writing = domainCount(byZone: hasZones) {
            $0.takesWrites && !unreachable.contains($0.member.instance)
        }
        let missing = domainCount(byZone: byZone) {
            $0.member.mayHoldSamples
                && ($0.isSilent || !$0.member.state.takesReads || $0.member.gap != nil
                    || unreachable.contains($0.member.instance))
        }
        // An unreachable member does not count towards `writing`, even if its heartbeat is recent. Distributors keep
        // sending writes to that member until its heartbeat times out, but those writes fail.
        count = min(
            min(writing, replicationFactor) - quorum.write,
            quorum.missingReadsTolerated - missing
        )
        isByZone = byZone && members.allSatisfy { !$0.member.zone.isEmpty }
        hasAllCopies = writing >= replicationFactor
    }
}
