/// The waits between attempts: each is twice as long as the one before, up to a limit.
package struct Backoff: Sendable {
    package let first: Duration
    package let longest: Duration

    package init(first: Duration, longest: Duration) {
        self.first = first
        self.longest = longest
    }

    /// The wait before the next attempt, which never exceeds ``longest``.
    ///
    /// - Parameters:
    ///   - failures: The number of failures in a row. Without a failure there is no wait.
    ///   - jitter: A random factor of at most 1 by which the wait is multiplied. It keeps clients that failed together
    ///     from retrying together.
    ///   - requested: The minimum wait that the server has asked for, as with `Retry-After`.
    package func wait(
        afterFailures failures: Int,
        jitter: Double = 1,
        atLeast requested: Duration = .zero
    ) -> Duration {
        guard failures > 0 else { return .zero }
        let doubled = min(first * (1 << min(failures - 1, 30)), longest)
        return min(max(doubled * jitter, requested), longest)
    }
}
