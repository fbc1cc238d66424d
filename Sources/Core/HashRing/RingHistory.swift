/// Records the ring's past as this process has seen it, to find the members that may hold a tenant's unflushed samples.
///
/// Each member reports the age of its oldest unflushed sample. The member can hold unflushed samples of a tenant only
/// if it was in the tenant's shard at some time within that age. This process knows the past shards if it has watched
/// the ring for long enough. All times are milliseconds of a monotonic clock.
public struct RingHistory: Sendable {
    private struct Sighting {
        /// The time since which the member has been eligible for shards without a break; nil if it is not eligible.
        var placedSince: Int64?
        /// The time at which the member became eligible for shards, according to the store; nil if that is not known.
        var placedAt: Int64?
        /// All samples that the member accepted before this time are in blocks; nil if it never reported such a time.
        var storedThrough: Int64?
    }

    /// The cap on reported ages, in milliseconds: about 35,000 years, longer than any process runs.
    private static let maximumAge: Int64 = 1 << 50

    /// The maximum difference, in milliseconds, between the times at which this process and another one learn of a
    /// change to the ring or the limits.
    private let lag: Int64
    private var began: Int64?
    private var sightings: [String: Sighting] = [:]

    /// Creates an empty history.
    ///
    /// - Parameter lag: The maximum time in milliseconds by which another process may be ahead of or behind this
    ///   process in learning of a change to the ring or the limits.
    public init(lag: Int64) { self.lag = lag }

    /// Processes a new snapshot of the ring.
    public mutating func update(_ members: [RingMember], at now: Int64) {
        if began == nil { began = now }
        var seen: [String: Sighting] = [:]
        for member in members {
            var sighting = sightings[member.instance] ?? Sighting()
            // Also use the time that the store reports. The member may have been ineligible for shards between two
            // reads by this process, and other processes may have read the ring at that moment.
            sighting.placedAt = member.placedAge.map { now - min(max(0, $0), Self.maximumAge) }
            let placedAt = sighting.placedAt ?? Int64.min
            sighting.placedSince =
                member.holdsPlaceInShards ? max(sighting.placedSince ?? now, placedAt) : nil
            if let age = member.unstoredAge {
                // Never move `storedThrough` back: a restarted member may not know yet what it has stored.
                let time = now - min(max(0, age), Self.maximumAge)
                sighting.storedThrough = max(sighting.storedThrough ?? time, time)
            }
            seen[member.instance] = sighting
        }
        sightings = seen
    }

    /// How far back a query has to look for former members of shards.
    public struct LookBack: Sendable, Equatable {
        /// For each member, whether it may hold samples of any tenant, because it has unflushed samples from before
        /// this process watched the ring.
        public var isUnknown: [Bool]
        /// For each member, whether it was eligible for shards the whole time since ``since``.
        public var isSettled: [Bool]
        /// The start of the look-back period; nil if ``isUnknown`` is true for all members.
        ///
        /// Queries have to consider every shard size that was in force since then.
        public var since: Int64?
    }

    /// - Parameter ring: The ring that was built from the members passed to the last ``update(_:at:)``.
    public func lookBack(on ring: HashRing) -> LookBack {
        let seen = ring.members.map { sightings[$0.instance] ?? Sighting() }
        let starts = seen.map { sighting -> Int64? in
            guard let began, let stored = sighting.storedThrough else { return nil }
            let start = stored - lag
            return start >= began ? start : nil
        }
        let since = starts.compactMap(\.self).min()
        return LookBack(
            isUnknown: starts.map { $0 == nil },
            isSettled: seen.map { sighting in
                guard let since, let placed = sighting.placedSince else { return false }
                return placed <= since
            },
            since: since
        )
    }

    /// A safety margin for *stray* writes, which go to a member that is no longer in the tenant's shard.
    ///
    /// Some time after a member has left a shard, queriers stop querying the member for that tenant. To be safe, the
    /// member begins to treat the tenant's writes as stray a little earlier, and the margin says how much earlier. The
    /// raw value is the margin in eighths of the `lag` passed to ``RingHistory/init(lag:)``.
    package enum Margin: Int64 {
        /// The margin at which the member refuses stray writes that it has not announced to queriers.
        ///
        /// This margin is shorter than ``long``, so refusing begins later than announcing. If stray writes arrive
        /// continuously, the member announces them first and therefore never refuses them.
        case short = 1
        /// The margin at which the member announces stray writes to queriers.
        case long = 2
    }

    /// Returns the look-back period for finding the members to which an up-to-date process may still send writes.
    ///
    /// The period ends at `now`, and its length is `lag` minus the margin. A process is up to date if its copies of the
    /// ring and the limits are no older than that length.
    ///
    /// - Returns: nil if the period's shards are unknown. They are known if this process has watched the ring for the
    ///   whole period, or if the store has reported when each member became eligible for shards.
    package func lookBackOfWrites(on ring: HashRing, at now: Int64, margin: Margin) -> LookBack? {
        let since = now - lag + lag / 8 * margin.rawValue
        guard let began else { return nil }
        let seen = ring.members.map { sightings[$0.instance] ?? Sighting() }
        let hasWatched = began <= since
        guard hasWatched || seen.allSatisfy({ $0.placedAt != nil }) else { return nil }
        return LookBack(
            isUnknown: ring.members.map { _ in false },
            isSettled: seen.map { sighting -> Bool in
                let placed: Int64? = hasWatched ? sighting.placedSince : sighting.placedAt
                guard let placed, sighting.placedSince != nil else { return false }
                return placed <= since
            },
            since: since
        )
    }
}

extension RingHistory.LookBack {
    /// The members that may hold unflushed samples of a tenant; nil if all members may.
    ///
    /// - Parameter shard: The tenant shard. Its size must be the largest that the tenant has had from the time
    ///   ``since`` until now.
    /// - Returns: Indexes in the ring's list of members, ascending.
    public func readers(
        of shard: ShuffleShard,
        on ring: HashRing,
        replicationFactor: Int
    ) -> [Int]? {
        guard since != nil,
            let picked = shard.readers(
                of: ring,
                replicationFactor: replicationFactor,
                settled: isSettled
            )
        else { return nil }
        var isReader = isUnknown
        for member in picked { isReader[member] = true }
        return isReader.indices.filter { isReader[$0] }
    }
}
