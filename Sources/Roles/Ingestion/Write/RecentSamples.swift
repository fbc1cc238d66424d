/// Tracks how many samples were recently stored for a tenant, and the timestamp of the newest sample.
struct RecentSamples {
    /// The length of the time spans in which samples are counted, in milliseconds.
    private static let span: Int64 = 60_000

    /// The timestamp of the newest sample that this process has stored or replayed from its log.
    ///
    /// It is in milliseconds since the Unix epoch, and is `Int64.min` if there is no such sample.
    private(set) var newest = Int64.min
    /// The timestamp of the newest sample that a client has sent, in milliseconds since the Unix epoch; see
    /// ``Ingester/newestSent(by:)``.
    private(set) var newestSent: Int64?
    /// When a sample was last stored or found to be a duplicate, in milliseconds since the Unix epoch.
    private(set) var writtenAt: Int64 = 0
    /// When the current span began, in milliseconds since the Unix epoch.
    private var start: Int64 = 0
    private var count = 0
    private var countBefore = 0

    mutating func note(
        _ stored: Int,
        newest time: Int64,
        isFromClient: Bool = true,
        at now: Int64
    ) {
        advance(to: now)
        writtenAt = now
        count += stored
        noteNewest(time)
        if isFromClient { newestSent = min(now, max(newestSent ?? time, time)) }
    }

    mutating func noteNewest(_ time: Int64) { newest = max(newest, time) }

    /// Samples per second in a sliding window: the current span plus a proportional part of the previous one.
    func rate(at now: Int64) -> Double {
        var current = self
        current.advance(to: now)
        let passed = Double(now - current.start) / Double(Self.span)
        let sum = Double(current.count) + Double(current.countBefore) * (1 - passed)
        return sum / Double(Self.span / 1000)
    }

    /// Begins a new span if the current one is over, or if the clock was set back.
    private mutating func advance(to now: Int64) {
        guard now < start || now - start >= Self.span else { return }
        countBefore = now >= start && now - start < 2 * Self.span ? count : 0
        count = 0
        start = countBefore > 0 ? start + Self.span : now
    }
}
