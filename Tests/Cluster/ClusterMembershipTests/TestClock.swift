import ClusterInterface
import ClusterMembership
import Synchronization

/// A clock that advances only when a task sleeps or a test advances it.
final class TestClock: ProcessClock {
    private let milliseconds = Mutex<Int64>(0)
    /// Whether sleeping throws as if the process were over, so that a loop runs once.
    private let endsSleepers: Bool

    init(endsSleepers: Bool = false) { self.endsSleepers = endsSleepers }

    var uptime: Int64 { milliseconds.withLock { $0 } }

    var wallClock: Int64 { 1_000_000_000_000 + uptime }

    func advance(by seconds: Int64) { milliseconds.withLock { $0 += seconds * 1000 } }

    func sleep(_ duration: Duration) async throws {
        guard !endsSleepers else { throw CancellationError() }
        try Task.checkCancellation()
        milliseconds.withLock { $0 += max(1, Int64(duration / .milliseconds(1))) }
        await Task.yield()
    }

    func random(in range: ClosedRange<Double>) -> Double { range.lowerBound }
}
