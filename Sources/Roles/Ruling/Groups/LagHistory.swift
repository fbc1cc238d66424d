/// Learns the usual lag of a tenant's newest sample, and detects when samples are later than usual.
///
/// Most causes of a delay, such as a restart of a distributor, a load balancer or the sender, are invisible to a ruler.
/// It sees only that the samples are late.
///
/// Times are milliseconds since the Unix epoch, and lags are milliseconds.
struct LagHistory: Sendable {
    /// How many gaps between samples are remembered.
    private static let length = 32

    /// The largest lag that was observed during each past gap between two arrivals of samples; the oldest gap comes
    /// first.
    private var peaks: [Int64] = []
    private var current: (newest: Int64, peak: Int64, isLate: Bool)?

    /// Records the lag of the newest sample when the group is due, and updates `arrival.usualLag`.
    ///
    /// - Parameter isWaiting: Whether the group waits for a backlog; the whole wait counts as one gap.
    /// - Returns: Whether the next sample is late, and has not been reported as late before.
    mutating func note(_ arrival: inout SampleArrival, isWaiting: Bool, at now: Int64) -> Bool {
        let (newest, lag) = (arrival.newest, now - arrival.newest)
        if let ended = current, ended.newest != newest, !isWaiting {
            peaks = peaks.suffix(Self.length - 1) + [ended.peak]
            current = nil
        }
        // The usual lag is the highest lag that was reached in at least three eighths of the gaps, and in at least
        // three gaps. An outage is only one gap, so a few outages do not count as the usual lag.
        let repetitions = max(3, peaks.count * 3 / 8)
        if let usual = peaks.sorted(by: >).dropFirst(repetitions - 1).first {
            arrival.usualLag = usual
        }
        let isLate = arrival.usualLag.map { lag > $0 + BacklogWait.slack } ?? false
        let wasLate = current?.newest == newest && current?.isLate == true
        current = (newest, max(lag, current?.peak ?? lag), isLate)
        return isLate && !wasLate
    }
}
