/// Decides when a process may take over an instance name that is registered with a different log or address.
///
/// Registering under a name stops the process that currently holds the name. A new process therefore waits as long as
/// that holder sends heartbeats. It measures the holder's silence itself, and does not rely on the age of the last
/// heartbeat, because all heartbeats are old after an outage of the store. Times are milliseconds.
package struct NameClaim: Sendable {
    private let heartbeatInterval: Int64
    private let heartbeatTimeout: Int64
    private var silence: MemberSilence
    private var lastAge: Int64?
    private var heartbeatCount = 0

    /// The longest interval between two reads of the holder's row, in milliseconds, that does not count as a store
    /// outage.
    ///
    /// Registration is retried every second, so a longer pause means that the store was unavailable.
    private static let longestPause: Int64 = 2000

    package init(heartbeatInterval: Int64, heartbeatTimeout: Int64) {
        self.heartbeatInterval = heartbeatInterval
        self.heartbeatTimeout = heartbeatTimeout
        silence = MemberSilence(longestPause: Self.longestPause)
    }

    /// Whether this process has seen more than one new heartbeat of the holder.
    ///
    /// A single heartbeat proves nothing, because it may have been delayed and come from a process that has since died.
    package var isHolderAlive: Bool { heartbeatCount > 1 }

    /// Processes a new snapshot of the holder's row, and returns whether the holder is gone.
    package mutating func isGone(_ holder: RingMember, at now: Int64) -> Bool {
        silence.update([holder], at: now)
        if let lastAge, holder.heartbeatAge < lastAge { heartbeatCount += 1 }
        lastAge = holder.heartbeatAge
        // Use a shorter timeout if this process has seen at most one new heartbeat of the holder. In that case the
        // holder is usually dead and this process is its replacement with a new disk, which should begin to accept
        // writes soon.
        return silence.silence(of: holder)
            > (isHolderAlive ? heartbeatTimeout : 3 * heartbeatInterval)
    }
}
