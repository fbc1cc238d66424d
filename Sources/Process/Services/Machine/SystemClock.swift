internal import ClusterMembership

/// The clocks of the machine, and its random numbers.
struct SystemClock: ProcessClock {
    private static let origin = ContinuousClock.now

    /// Milliseconds since the first use.
    var uptime: Int64 { (ContinuousClock.now - Self.origin).milliseconds }

    var wallClock: Int64 { WallClock.milliseconds() }

    func sleep(_ duration: Duration) async throws { try await Task.sleep(for: duration) }

    func random(in range: ClosedRange<Double>) -> Double { .random(in: range) }
}
