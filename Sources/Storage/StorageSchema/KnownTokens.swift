import HashRing

/// Caches the tokens of ring members, so that they are not read from or written to the database again.
///
/// A ring of a thousand members has 4 MB of tokens, and every process reads the ring every few seconds. An instance
/// chooses its tokens once per epoch, before it leaves ``MemberState/pending``, and no epoch is used twice. So an
/// instance name and an epoch together identify one set of tokens.
struct KnownTokens {
    private struct Entry {
        var epoch: Int64
        var tokens: [UInt32]
    }

    private var entries: [String: Entry] = [:]

    /// Returns the cached tokens for a member whose row was read without them; nil if they must be read from the
    /// database.
    func tokens(of row: RingMember) -> [UInt32]? {
        guard row.state != .pending, let entry = entries[row.instance], entry.epoch == row.epoch
        else { return nil }
        return entry.tokens
    }

    /// Whether the database already has these tokens for this epoch.
    func isStored(_ member: RingMember) -> Bool { tokens(of: member) == member.tokens }

    /// Remembers the tokens of a row, unless they may still change.
    mutating func note(_ member: RingMember) {
        guard member.state != .pending, !member.tokens.isEmpty else { return }
        entries[member.instance] = Entry(epoch: member.epoch, tokens: member.tokens)
    }

    /// Forgets instances that have left the ring.
    mutating func keep(only members: [RingMember]) {
        guard entries.count > members.count else { return }
        let instances = Set(members.map(\.instance))
        entries = entries.filter { instances.contains($0.key) }
    }
}
