internal import ClusterInterface
internal import Glibc

/// The machine's clocks and random number generator.
///
/// Only tracing and the deadlines of ``Semaphore`` read the wall clock without this type. Code that makes decisions
/// based on time gets a `ProcessClock`; code that only reads the time gets ``now()``.
package struct SystemClock: ProcessClock {
    private static let origin = ContinuousClock.now

    package init() {}

    /// Milliseconds since the Unix epoch.
    @Sendable package static func now() -> Int64 { Int64(seconds() * 1000) }

    /// Seconds since the Unix epoch, with fractions of a millisecond.
    @Sendable package static func seconds() -> Double {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    }

    /// The monotonic time in milliseconds since this property was first read in the process.
    package var uptime: Int64 { (ContinuousClock.now - Self.origin).milliseconds }

    package var wallClock: Int64 { Self.now() }

    package func sleep(_ duration: Duration) async throws { try await Task.sleep(for: duration) }

    package func random(in range: ClosedRange<Double>) -> Double { .random(in: range) }
}
