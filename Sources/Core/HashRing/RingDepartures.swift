/// Members that have left the ring since it was first read.
///
/// A member that leaves has stored everything in blocks, and answers no queries any more.
public struct RingDepartures: Sendable {
    /// Identifies a member by instance and zone, because an instance in another zone has another failure domain.
    private struct Name: Hashable {
        let instance: String
        let zone: String
    }

    private var present: Set<Name> = []
    /// For each member that has left and not returned, the time in milliseconds at which it was first missing.
    private var departed: [Name: Int64] = [:]
    /// The time of the latest departure that is not recorded in `departed`.
    ///
    /// Departures before the first read of the ring are unknown, unless ``add(_:others:at:)`` has supplied them. If
    /// they are unknown, the value starts as the time of the first read.
    private var unnamed = Int64.max
    private var isFirst = true

    /// The maximum number of departures that are remembered by name.
    static let maximumRemembered = 1024

    public init() {}

    /// Processes a new snapshot of the ring, read at `now` in milliseconds.
    public mutating func update(_ members: [RingMember], at now: Int64) {
        // Pending members do not count as present, because queries do not ask them yet.
        let names = members.lazy.filter { $0.state != .pending }
            .map { Name(instance: $0.instance, zone: $0.zone) }
        let next = Set(names)
        if isFirst {
            unnamed = now
            isFirst = false
        }
        for name in present.subtracting(next) { departed[name] = now }
        // A member that has returned no longer counts as departed. Queries ask it again, and its responses say which
        // data it no longer has.
        for name in next { departed[name] = nil }
        present = next
        while departed.count > Self.maximumRemembered,
            let oldest = departed.min(by: { $0.value < $1.value })
        {
            unnamed = max(unnamed, oldest.value)
            departed[oldest.key] = nil
        }
    }

    /// Records departures that reads of the ring may have missed; the next ``update(_:at:)`` supplies the current
    /// members.
    ///
    /// - Parameters:
    ///   - members: The departed members, whose heartbeat ages tell when they left.
    ///   - others: The time of the latest departure of a member that is not in `members`.
    package mutating func add(_ members: some Sequence<RingMember>, others: Int64, at now: Int64) {
        unnamed = isFirst ? others : max(unnamed, others)
        isFirst = false
        for member in members {
            let name = Name(instance: member.instance, zone: member.zone)
            departed[name] = max(departed[name] ?? .min, now - member.heartbeatAge)
        }
    }

    /// The latest time, in milliseconds, at which a member may have left the ring.
    ///
    /// The departure of a member that has since returned is ignored.
    public var knownSince: Int64 { latest(exceptOf: []) }

    /// The latest time, in milliseconds, at which a member that is not among `instances` may have left the ring.
    package func latest(exceptOf instances: [String]) -> Int64 {
        departed.reduce(unnamed) { instances.contains($1.key.instance) ? $0 : max($0, $1.value) }
    }
}
