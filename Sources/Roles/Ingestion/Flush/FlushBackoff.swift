internal import ClusterInterface

/// When a flush is tried again after failures: each failure doubles the wait, up to a limit.
struct FlushBackoff: Equatable {
    /// Failures since the last success.
    private(set) var failures = 0
    /// The start and latest cause of the current run of failures; nil after a success.
    private(set) var failing: Failing?
    /// The earliest time of the next attempt, in milliseconds since the Unix epoch.
    private var notBefore: Int64 = .min

    /// Wait after the first failure, in milliseconds.
    static let first: Int64 = 15_000
    /// The longest wait in milliseconds, and thus the longest time between the end of an outage and the next attempt.
    static let longest: Int64 = 300_000

    /// Whether to try again now.
    ///
    /// If the clock was set back, the delay is at most ``longest``.
    func isDue(at now: Int64) -> Bool { now >= notBefore || now < notBefore - Self.longest }

    mutating func noteFailure(at now: Int64, cause: String = "") {
        failing = Failing(since: failing?.since ?? now, cause: cause)
        failures += 1
        let backoff = Backoff(
            first: .milliseconds(Self.first),
            longest: .milliseconds(Self.longest)
        )
        notBefore = now + backoff.wait(afterFailures: failures).milliseconds
    }

    mutating func noteSuccess() { self = FlushBackoff() }

    struct Failing: Equatable {
        /// The time of the first failure, in milliseconds since the Unix epoch.
        var since: Int64
        /// The error of the last failure.
        var cause: String
    }
}
