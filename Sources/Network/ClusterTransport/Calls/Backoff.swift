/// The waits between attempts: each twice as long as the one before, up to a limit.
struct Backoff {
    private let shortest: Duration
    private let longest: Duration
    private var next: Duration

    init(_ settings: TransportSettings) {
        shortest = settings.shortestReconnectDelay
        longest = settings.longestReconnectDelay
        next = shortest
    }

    /// Starts again with the shortest wait, after a success.
    mutating func reset() { next = shortest }

    /// - Parameter random: Between 0 and 1. The waits differ by it, because all clients of a server lose their
    ///   connections at the same time.
    mutating func wait(random: Double) -> Duration {
        defer { next = min(next * 2, longest) }
        return next * (0.5 + random / 2)
    }
}
