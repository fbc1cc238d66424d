/// Decides when a process may take over an instance name that is registered with a different log or address.
///
/// Registering under a name stops the process that holds it, so a new process waits while the holder sends heartbeats.
/// The new process counts only the time without heartbeats that it has observed itself, because all heartbeats are old
/// after an outage of the store. Times are milliseconds.
package struct NameClaim: Sendable {
    private let heartbeatInterval: Int64
    private let heartbeatTimeout: Int64
    private var silence: MemberSilence
    private var lastAge: Int64?
    private var heartbeatCount = 0

    /// Registration is retried every second, so a pause longer than this means that the store was unavailable.
    private static let longestPause: Int64 = 2000

    package init(heartbeatInterval: Int64, heartbeatTimeout: Int64) {
        self.heartbeatInterval = heartbeatInterval
        self.heartbeatTimeout = heartbeatTimeout
        silence = MemberSilence(longestPause: Self.longestPause)
    }

    /// Whether the holder has sent more than one heartbeat; a single one may be a delayed heartbeat of a dead process.
    package var isHolderAlive: Bool { heartbeatCount > 1 }

    /// Processes a new snapshot of the holder's row, and returns whether the holder is gone.
    package mutating func isGone(_ holder: RingMember, at now: Int64) -> Bool {
        silence.update([holder], at: now)
        if let lastAge, holder.heartbeatAge < lastAge { heartbeatCount += 1 }
        lastAge = holder.heartbeatAge
        // Time out sooner if this process has seen at most one new heartbeat of the holder. That usually means that the
        // holder is dead and its disk was replaced, so writes should resume soon.
        return silence.silence(of: holder)
            > (isHolderAlive ? heartbeatTimeout : 3 * heartbeatInterval)
    }
}
