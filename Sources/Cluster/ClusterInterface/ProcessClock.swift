/// The clocks of one process, and the random numbers that add jitter to its periodic work.
public protocol ProcessClock: Sendable {
    /// The time of a monotonic clock, in milliseconds.
    var uptime: Int64 { get }

    /// Milliseconds since the Unix epoch.
    var wallClock: Int64 { get }

    /// - Throws: `CancellationError` if the task is cancelled or the process has ended.
    func sleep(_ duration: Duration) async throws

    /// A random number in the range.
    func random(in range: ClosedRange<Double>) -> Double
}

extension ProcessClock {
    /// A random number for a seed or a unique name; not for a secret.
    package func randomBits() -> UInt64 {
        let half = 0...Double(UInt32.max)
        return UInt64(random(in: half)) << 32 | UInt64(random(in: half))
    }

    /// The elements in random order.
    package func shuffled<Element>(_ elements: [Element]) -> [Element] {
        elements.map { (random(in: 0...1), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }

    /// Sleeps with up to 20 % jitter, so that processes that started together do not call the store at the same time.
    package func sleep(about duration: Duration) async throws {
        try await sleep(duration * random(in: 0.8...1.2))
    }
}

extension Duration {
    /// The duration in whole milliseconds.
    ///
    /// The calculation cannot overflow for a duration from the settings, because the settings limit its range.
    package var milliseconds: Int64 {
        components.seconds * 1000 + components.attoseconds / 1_000_000_000_000_000
    }
}
