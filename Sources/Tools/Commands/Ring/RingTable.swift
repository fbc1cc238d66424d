internal import BlockInspection
internal import HashRing

/// Formats the ring as a table for `engram ring show`.
struct RingTable {
    private var rows: [[String]] = [
        [
            "INSTANCE", "STATE", "ZONE", "ADDRESS", "TOKENS", "OWNS", "COPIES", "HEARTBEAT",
            "UNSTORED",
        ]
    ]
    private var notes: [String] = []

    /// - Parameters:
    ///   - heartbeatTimeout: The milliseconds without a heartbeat after which a member counts as dead.
    ///   - replicationFactor: The number of copies of each series.
    ///   - shard: Returns the indices of the members of a tenant shard, or nil to list all members. If it returns
    ///     indices, only those members are listed, and their percentages are relative to the shard.
    init(
        _ members: [RingMember],
        heartbeatTimeout: Int64,
        replicationFactor: Int,
        shard: (HashRing) -> [Int]? = { _ in nil }
    ) {
        let whole = HashRing(members: members) {
            $0.state.takesWrites && $0.heartbeatAge <= heartbeatTimeout
        }
        let ring = shard(whole).map(whole.restricted(to:)) ?? whole
        // If the members do not report a replication factor, assume 3. The choice is arbitrary, because `reasonToKeep`
        // gives the same result for every factor above 1.
        let dead = DeadMembers(
            heartbeatTimeout: heartbeatTimeout,
            quorum: Quorum(replicationFactor: SharedSettings.replicationFactor(of: members) ?? 3)
        )
        let tokens = ring.ownership
        let copies = ring.copies(replicationFactor: replicationFactor)
        for (index, member) in ring.members.enumerated() {
            let isDead = member.heartbeatAge > heartbeatTimeout
            rows.append([
                member.instance, ShownMember(member, isSilent: isDead).state,
                member.zone.isEmpty ? "-" : member.zone, member.address,
                "\(member.tokens.count)", Self.percent(tokens[index]), Self.percent(copies[index]),
                "\(Self.text(member.heartbeatAge)) ago",
                member.unstoredAge.map { "since \(Self.text($0))" } ?? "not known",
            ])
            if member.gap != nil {
                notes.append(
                    "\(member.instance) has a new, damaged or outdated log, and counts as missing until the others have flushed"
                )
            }
            guard isDead else { continue }
            let reason = dead.reasonToKeep(member, among: members, deadFor: member.heartbeatAge)
            notes.append(
                reason.map { "\(member.instance) is dead and kept: \($0)" }
                    ?? "\(member.instance) is dead, and all its samples are stored: it can be removed"
            )
        }
        if !notes.isEmpty, let note = members.stalledTenantsNote { notes.append(note) }
    }

    var text: String {
        TextTable.text(rows) + notes.map { $0 + "\n" }.joined()
    }

    private static func percent(_ share: Double) -> String { "\((share * 1000).rounded() / 10) %" }

    private static func text(_ milliseconds: Int64) -> String {
        let seconds = milliseconds / 1000
        return seconds < 120 ? "\(seconds) s" : "\(seconds / 60) min"
    }
}
