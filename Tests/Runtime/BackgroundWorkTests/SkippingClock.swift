import ClusterInterface
import Synchronization

/// A clock that jumps to the end of each wait, and draws the lowest random number.
final class SkippingClock: ProcessClock {
    private let time = Mutex<Int64>(0)

    var uptime: Int64 { time.withLock { $0 } }
    var wallClock: Int64 { uptime }

    func skip(_ duration: Duration) { time.withLock { $0 += duration.milliseconds } }

    func sleep(_ duration: Duration) async throws {
        try Task.checkCancellation()
        skip(duration)
    }

    func random(in range: ClosedRange<Double>) -> Double { range.lowerBound }
}
