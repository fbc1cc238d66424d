/// Tracks how long each member has sent no heartbeat, not counting outages of the store.
///
/// After an outage of the store, all heartbeats are old. A member that was alive before the outage counts as alive
/// until it has had time to send another heartbeat.
public struct MemberSilence: Sendable {
    /// The longest interval between two reads of the ring, in milliseconds, that does not count as a store outage.
    private let longestPause: Int64
    private var readAt: Int64?
    /// How long each instance has been silent, in milliseconds.
    private var silences: [String: Int64] = [:]

    public init(longestPause: Int64) { self.longestPause = longestPause }

    /// Processes a new snapshot of the ring.
    ///
    /// - Parameter now: Milliseconds of a monotonic clock.
    public mutating func update(_ members: [RingMember], at now: Int64) {
        let pause = readAt.map { min(now - $0, longestPause) }
        // If even the newest heartbeat is old, assume that the store has been unavailable since that heartbeat. The
        // first snapshot therefore measures silence relative to the newest heartbeat.
        let newest = members.map(\.heartbeatAge).min() ?? 0
        var next: [String: Int64] = [:]
        for member in members {
            let age = member.heartbeatAge
            if let pause {
                next[member.instance] =
                    silences[member.instance].map { min(age, $0 + pause) } ?? age
            } else {
                next[member.instance] = age - newest
            }
        }
        silences = next
        readAt = now
    }

    /// How long a member of the last snapshot has sent no heartbeat, in milliseconds.
    public func silence(of member: RingMember) -> Int64 {
        silences[member.instance] ?? member.heartbeatAge
    }
}
