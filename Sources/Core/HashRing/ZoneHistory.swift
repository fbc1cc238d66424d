/// Decides whether missing answers are counted by zone or by member.
///
/// Acknowledgements are counted by zone if the ring has as many zones as copies, else by member. In the second case
/// one zone may hold all copies of a sample. After the ring gets enough zones, answers are counted by member until
/// all samples from before are in blocks.
///
/// A ring that has enough zones at the first read is treated as if it always had them, because its past is unknown. The
/// first seconds of a cluster, in which its members join one by one, are ignored too.
public struct ZoneHistory: Sendable {
    /// The time since which the ring has had enough zones, in milliseconds; nil if it has too few.
    private var since: Int64?
    private var isFirst = true
    /// Whether missing answers are counted by zone now.
    public private(set) var countsByZone = false

    /// How long other processes may still use an older snapshot of the ring, in milliseconds.
    static let margin: Int64 = 60_000
    /// If no member has unstored samples older than this, in milliseconds, the cluster has just started.
    static let beginning: Int64 = 30_000

    public init() {}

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
        let since = since ?? now
        self.since = since
        countsByZone = countsByZone || isFirst || Self.haveStored(members, for: now - since)
    }

    /// Whether all members have flushed every sample that they accepted more than `time` milliseconds ago.
    private static func haveStored(_ members: [RingMember], for time: Int64) -> Bool {
        members.allSatisfy { member in
            guard member.mayHoldSamples else { return true }
            guard let age = member.unstoredAge else { return false }
            return age < max(time - margin, beginning)
        }
    }
}
