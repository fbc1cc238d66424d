internal import ClusterInterface
internal import Synchronization

/// The clock for signing requests: local time, adjusted to the server's time after a rejection for clock skew.
final class SigningClock: Sendable {
    private let clock: any ProcessClock
    private let offset = Atomic<Int64>(0)

    init(_ clock: any ProcessClock) { self.clock = clock }

    /// Milliseconds since the Unix epoch.
    var now: Int64 { clock.wallClock + offset.load(ordering: .relaxed) }

    /// Adjusts this clock to the bucket's time, which is given in milliseconds since the Unix epoch.
    ///
    /// - Returns: The number of milliseconds by which the bucket's clock is ahead of this machine's clock.
    func set(to time: Int64) -> Int64 {
        let difference = time - clock.wallClock
        offset.store(difference, ordering: .relaxed)
        return difference
    }
}
