internal import NIOCore

/// Decides when to ping the peer of a connection, and when the peer counts as dead.
struct Keepalive {
    enum Step: Equatable {
        /// Nothing to do before this time.
        case wait(until: NIODeadline)
        /// Send a ping, and call `next(at:)` again at the `until` time.
        case ping(until: NIODeadline)
        case giveUp
    }

    /// The idle time after which a ping is sent; the peer counts as dead if it stays silent for another `time / 2`.
    let time: TimeAmount
    private var lastHeard = NIODeadline.distantPast
    private var isAsked = false

    init(time: TimeAmount) { self.time = time }

    /// Records that something was received, or that the connection was made.
    mutating func heard(at now: NIODeadline) {
        lastHeard = now
        isAsked = false
    }

    /// Returns the next step; the caller must call this method again at the `until` time of that step.
    mutating func next(at now: NIODeadline) -> Step {
        if isAsked { return .giveUp }
        guard lastHeard + time <= now else { return .wait(until: lastHeard + time) }
        isAsked = true
        return .ping(until: now + .nanoseconds(time.nanoseconds / 2))
    }
}

/// The other end of a connection has not answered a ping.
struct KeepaliveError: Error, CustomStringConvertible {
    let time: TimeAmount

    var description: String {
        "nothing was received for \(Double(time.nanoseconds) * 1.5 / 1e9) s, not even the answer to a ping"
    }
}
