/// Decides whether a read counts missing responses by zone or by member when it checks its quorum.
///
/// Acknowledgements of writes are counted by zone if the ring has at least as many zones as the replication factor, and
/// otherwise by member. While they are counted by member, one zone may receive all copies of a sample. One zone can
/// also end up with all copies when a member moves to another zone. A read that tolerated the loss of a whole zone
/// could miss such a sample. After a change of the zones, reads therefore count missing responses by member until all
/// samples from before the change are in blocks.
///
/// Changes of the zones are ignored during the first seconds of a new cluster, when its members join one by one.
public struct ZoneHistory: Sendable {
    /// The time of the last change of the ring's zones, in milliseconds; nil if the ring has too few zones.
    private var since: Int64?
    private var isFirst = true
    /// Whether missing responses are counted by zone now.
    public private(set) var countsByZone = false

    /// How long other processes may still use an older snapshot of the ring, in milliseconds.
    static let margin: Int64 = 60_000
    /// For how many milliseconds a cluster counts as just started.
    static let beginning: Int64 = 30_000
    /// The maximum difference, in milliseconds, between the times that two reads of the ring may report for the same
    /// change.
    private static let tolerance: Int64 = 10_000

    public init() {}

    /// Creates the history that can be derived from a single snapshot of the ring.
    init(of members: [RingMember], hasZones: Bool) { update(members, hasZones: hasZones, at: 0) }

    /// Processes a new snapshot of the ring.
    ///
    /// - Parameters:
    ///   - hasZones: See ``HashRing/hasZones(for:)``.
    ///   - now: Milliseconds of a monotonic clock.
    public mutating func update(_ members: [RingMember], hasZones: Bool, at now: Int64) {
        defer { isFirst = false }
        guard hasZones else {
            since = nil
            countsByZone = false
            return
        }
        let holders = members.filter(\.mayHoldSamples)
        let changeAge = holders.lazy.compactMap(\.zoneAge).min()
        // Rows written by earlier versions, and saved copies of the ring, have no `zoneAge`. Assume that the zones of
        // such a ring have never changed.
        if isFirst, changeAge == nil { (self.since, countsByZone) = (.min / 2, true) }
        var since = since ?? now - (isFirst ? changeAge ?? 0 : 0)
        if let changeAge, now - changeAge > since + Self.tolerance {
            (since, countsByZone) = (now - changeAge, false)
        }
        self.since = since
        countsByZone =
            countsByZone || changeAge.map { Self.began(holders, before: $0) } == true
            || Self.haveStored(holders, for: now - since)
    }

    /// Whether a change of the zones that is `age` milliseconds old happened within ``beginning`` of the cluster's
    /// start.
    private static func began(_ members: [RingMember], before age: Int64) -> Bool {
        members.allSatisfy { max($0.zoneAge ?? .max, $0.registeredAge ?? 0) - age < beginning }
    }

    /// Whether all members have flushed every sample that they accepted until ``margin`` milliseconds after the zones
    /// changed.
    ///
    /// A member also counts as flushed if its oldest unflushed write is less than ``beginning`` milliseconds old.
    ///
    /// - Parameter time: How many milliseconds ago the zones changed.
    private static func haveStored(_ members: [RingMember], for time: Int64) -> Bool {
        members.allSatisfy {
            $0.unstoredAge ?? $0.formerUnstoredAge ?? .max < max(time - margin, beginning)
        }
    }
}
