/// Chooses the tokens of a new member so that all members of a zone own nearly equal shares.
///
/// Random tokens would make the shares differ by about 10 %; the chosen tokens reduce that to a few per cent. Existing
/// tokens do not move, so series move only to the new member.
///
/// Shares are balanced within each zone. If the number of zones equals the replication factor, each zone holds every
/// series once, and its members divide the series among themselves.
public enum TokenChoice {
    /// The default number of tokens, enough to spread the series of a leaving member evenly over the others.
    public static let defaultCount = 512

    /// Returns unused tokens for a new member, in ascending order.
    ///
    /// The first member of a zone gets one token at a random place in each of `count` equal arcs. A later member
    /// acquires its share one token at a time. For each token, the algorithm finds the member of the zone that
    /// currently owns the largest share, and takes a piece of that member's largest arc.
    ///
    /// That procedure is deterministic, so two members that join at the same time would get the same tokens, and one of
    /// them would get no series. To prevent this, a member places its tokens randomly, like a first member, if it sees
    /// another member of its zone without tokens. Members register before they read the ring, so at least one of the
    /// two sees the other.
    ///
    /// - Parameter members: The other members on the ring.
    public static func tokens(
        joining zone: String,
        members: [RingMember],
        count: Int = defaultCount,
        using generator: inout some RandomNumberGenerator
    ) -> [UInt32] {
        precondition((1...1 << 16).contains(count), "token count \(count)")
        var used = Set(members.flatMap(\.tokens))
        let peers = members.filter { $0.zone == zone }
        guard !peers.isEmpty, !peers.contains(where: \.tokens.isEmpty) else {
            return stratified(count: count, used: &used, using: &generator)
        }
        var donors = Donors(peers)
        var needed = RingArc.circle / UInt64(peers.count + 1)
        var tokens: [UInt32] = []
        tokens.reserveCapacity(count)
        for remaining in (1...count).reversed() {
            let piece = max(1, needed / UInt64(remaining))
            guard let cut = donors.cut(piece, used: used) else { break }
            used.insert(cut.token)
            tokens.append(cut.token)
            needed -= min(needed, cut.size)
        }
        return tokens.sorted()
    }

    private static func stratified(
        count: Int,
        used: inout Set<UInt32>,
        using generator: inout some RandomNumberGenerator
    ) -> [UInt32] {
        let width = RingArc.circle / UInt64(count)
        var tokens: [UInt32] = []
        tokens.reserveCapacity(count)
        for index in 0..<UInt64(count) {
            var token: UInt32
            repeat {
                token = UInt32(index * width + generator.next(upperBound: width))
            } while !used.insert(token).inserted
            tokens.append(token)
        }
        return tokens
    }
}

/// The existing members that give up parts of their arcs to a new member.
private struct Donors {
    private struct Arc {
        /// The token before the arc, which is not part of it.
        var start: UInt32
        var size: UInt64
    }

    /// For each member, its arcs, smallest first.
    private var arcs: [[Arc]]
    private var shares: [UInt64]

    init(_ members: [RingMember]) {
        let sorted = members.sorted { $0.instance < $1.instance }
        var entries: [(token: UInt32, owner: Int)] = []
        for (owner, member) in sorted.enumerated() {
            for token in member.tokens { entries.append((token, owner)) }
        }
        entries.sort { ($0.token, $0.owner) < ($1.token, $1.owner) }
        arcs = Array(repeating: [], count: sorted.count)
        shares = Array(repeating: 0, count: sorted.count)
        guard var previous = entries.last?.token else { return }
        for (index, entry) in entries.enumerated() {
            // If two members hold the same token, the first one owns the arc.
            if index > 0, entry.token == previous { continue }
            let size = RingArc.size(from: previous, to: entry.token)
            arcs[entry.owner].append(Arc(start: previous, size: size))
            shares[entry.owner] += size
            previous = entry.token
        }
        for owner in arcs.indices { arcs[owner].sort { $0.size < $1.size } }
    }

    /// Splits up to `wanted` token values off the start of an arc, and returns the new member's token and the size of
    /// the piece.
    ///
    /// The arc is the largest one of the member with the largest share. The result is nil if that arc cannot be
    /// divided.
    mutating func cut(_ wanted: UInt64, used: Set<UInt32>) -> (token: UInt32, size: UInt64)? {
        guard let donor = shares.indices.max(by: { shares[$0] < shares[$1] }),
            let arc = arcs[donor].last
        else { return nil }
        var size = min(wanted, arc.size - 1)
        // The arc may contain tokens of other zones, so step back to the nearest unused token.
        while size > 0, used.contains(arc.start &+ UInt32(size)) { size -= 1 }
        guard size > 0 else { return nil }
        let token = arc.start &+ UInt32(size)
        arcs[donor].removeLast()
        insert(Arc(start: token, size: arc.size - size), of: donor)
        shares[donor] -= size
        return (token, size)
    }

    private mutating func insert(_ arc: Arc, of donor: Int) {
        var low = 0
        var high = arcs[donor].count
        while low < high {
            let middle = (low + high) / 2
            if arcs[donor][middle].size < arc.size { low = middle + 1 } else { high = middle }
        }
        arcs[donor].insert(arc, at: low)
    }
}
