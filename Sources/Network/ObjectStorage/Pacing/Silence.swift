/// Tracks whether the bucket has stopped answering, so that queries can use a shorter timeout.
///
/// A silence begins when an attempt times out. Requests are still sent during a silence, and the first response ends
/// it. The silence also ends after a minute, so that a bucket that is merely slow gets the full timeouts again. Times
/// are milliseconds of a monotonic clock.
struct Silence {
    private static let duration: Int64 = 60_000

    private var lastResponse = Int64.min
    private var end = Int64.min

    func lasts(at now: Int64) -> Bool { now < end }

    mutating func recordResponse(at now: Int64) {
        lastResponse = now
        end = .min
    }

    /// Records an attempt that timed out, which begins a silence unless another request was answered since `start`.
    mutating func recordTimeout(since start: Int64, at now: Int64) {
        if lastResponse <= start { end = now + Self.duration }
    }
}
