/// How long one attempt of a request may take.
struct TimeLimits: Sendable {
    var connect = Duration.seconds(5)
    /// The timeout for the response headers of a bucket read that is made for a query.
    var firstByte = Duration.seconds(10)
    /// The shorter timeout that replaces ``firstByte`` while the bucket has stopped answering; see ``Silence``.
    var firstByteInSilence = Duration.seconds(2)
    /// The maximum time without any progress in sending or receiving.
    var progress = Duration.seconds(30)
    /// The total timeout for a request; ``whole(forSize:)`` extends it for large transfers.
    var whole = Duration.seconds(60)

    /// The speed in bytes per second below which a transfer counts as stalled.
    private static let minimumSpeed = 64 << 10

    /// Shorter time limits for the services that issue credentials, because queries may be waiting for them.
    var forCredentials: TimeLimits {
        var limits = self
        // The total timeout must be longer than the progress timeout. A service that never responds then hits the
        // progress timeout first, which counts as `.silence` and is not retried.
        (limits.progress, limits.whole) = (firstByte, connect + firstByte)
        return limits
    }

    /// The total timeout for a transfer of `size` bytes; unlike ``progress``, it also ends a response that arrives very
    /// slowly.
    func whole(forSize size: Int) -> Duration { whole + .seconds(size / Self.minimumSpeed) }
}
