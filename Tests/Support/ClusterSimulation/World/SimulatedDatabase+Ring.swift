internal import ClusterInterface
internal import HashRing

/// The transactions of `RingStore`.
extension SimulatedDatabase {
    func register(_ member: RingMember) -> RingMember {
        ringEpochs[member.instance, default: 0] += 1
        var member = member
        member.epoch = ringEpochs[member.instance] ?? 1
        if member.tokens.isEmpty { member.tokens = members[member.instance]?.member.tokens ?? [] }
        member.deletionsSeen = members[member.instance]?.member.deletionsSeen
        if let seen = departures.removeValue(forKey: member.instance),
            member.tokens.isEmpty || deletions.contains(where: { $0.number > seen })
        {
            member.deletionsSeen = seen
        }
        departed[member.instance] = nil
        member.cluster = "simulated"
        member.stalled = nil
        let (placedAt, former) = (placedAt(member.instance), members[member.instance])
        members[member.instance] = MemberRow(
            member: member,
            heartbeatAt: now,
            registeredAt: former?.registeredAt ?? now,
            placedAt: placedAt,
            zoneSince: zoneSince(member),
            wasStoredThrough: former?.storedThrough ?? former?.wasStoredThrough ?? now
        )
        members[member.instance]?.storedThrough = member.unstoredAge.map { now - $0 }
        return member
    }

    func heartbeat(_ member: RingMember) throws {
        try requireEpoch(of: member)
        guard let former = members[member.instance] else {
            throw StoreError.missing("ring member \"\(member.instance)\"")
        }
        let (placedAt, zoneSince) = (placedAt(member.instance), zoneSince(member))
        members[member.instance]?.placedAt = placedAt
        members[member.instance]?.zoneSince = zoneSince
        members[member.instance]?.wasStoredThrough = former.storedThrough ?? former.wasStoredThrough
        members[member.instance]?.member.state = member.state
        members[member.instance]?.member.tokens = member.tokens
        members[member.instance]?.member.deletionsSeen = member.deletionsSeen
        members[member.instance]?.member.gap = member.gap
        members[member.instance]?.member.stalled = member.stalled
        members[member.instance]?.member.logStamp = member.logStamp
        members[member.instance]?.heartbeatAt = now
        members[member.instance]?.storedThrough = member.unstoredAge.map { now - $0 }
    }

    func unregister(_ member: RingMember) throws {
        try requireEpoch(of: member)
        guard let row = members.removeValue(forKey: member.instance) else { return }
        departed[member.instance] = (row.member.zone, now)
        departures[member.instance] = row.member.deletionsSeen ?? lastDeletionNotPending
    }

    /// No deletion up to this number is pending, for any tenant.
    var lastDeletionNotPending: Int64 {
        let ordered = deletions.filter { $0.phase == .ordered }.map(\.number).min()
        return ordered.map { $0 - 1 } ?? deletions.map(\.number).max() ?? 0
    }

    /// Returns when the member last became eligible for tenant shards, or the current time if it is not eligible.
    private func placedAt(_ instance: String) -> Int64 {
        guard let row = members[instance], !row.member.tokens.isEmpty,
            ![.leaving, .readOnly].contains(row.member.state)
        else { return now }
        return row.placedAt
    }

    /// When the member's zone joined the ring, or got a member from another zone.
    private func zoneSince(_ member: RingMember) -> Int64 {
        if let row = members[member.instance], !row.member.tokens.isEmpty {
            return row.member.zone == member.zone ? row.zoneSince : now
        }
        return members.values.filter {
            !member.zone.isEmpty && $0.member.zone == member.zone && !$0.member.tokens.isEmpty
        }.map(\.zoneSince).max() ?? now
    }

    private func requireEpoch(of member: RingMember) throws {
        guard let row = members[member.instance], row.member.epoch != member.epoch else { return }
        throw StoreError.fenced(instance: member.instance, epoch: row.member.epoch)
    }

    func allMembers() -> [RingMember] {
        members.values.map { row in
            var member = row.member
            let silence = max(0, now - row.heartbeatAt)
            member.heartbeatAge = silence
            member.unstoredAge = row.storedThrough.map { max(0, now - $0) }
            member.registeredAge = max(0, now - row.registeredAt)
            member.placedAge = max(0, now - row.placedAt)
            member.zoneAge = max(0, now - row.zoneSince)
            member.formerUnstoredAge =
                row.storedThrough == nil ? max(0, now - row.wasStoredThrough) : nil
            member.gap?.startAge += silence
            member.gap?.endAge += silence
            member.stalled?.othersUnstoredAge += silence
            return member
        }.sorted { $0.instance < $1.instance }
    }
}
