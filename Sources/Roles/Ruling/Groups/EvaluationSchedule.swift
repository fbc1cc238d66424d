internal import CHashing

/// The times at which a group is evaluated: multiples of its interval, plus an offset that spreads the groups over
/// time.
///
/// Times are milliseconds since the Unix epoch.
package struct EvaluationSchedule: Sendable, Equatable {
    package let interval: Int64
    /// The offset within the interval; it depends only on the namespace and group name, so it is the same in every
    /// process.
    package let offset: Int64

    package init(interval: Int64, namespace: String, group: String) {
        precondition(interval > 0, "\(interval)")
        self.interval = interval
        var bytes = Array(namespace.utf8)
        bytes.append(0)
        bytes += group.utf8
        offset = Int64(engram_xxh3_64(bytes, bytes.count) % UInt64(interval))
    }

    /// The last evaluation time up to now.
    package func latest(at now: Int64) -> Int64 {
        let past = now - offset
        return past - (past % interval + interval) % interval + offset
    }

    /// The evaluation times that are due after `last`, in order, and the number of times that were skipped as too old.
    ///
    /// - Parameters:
    ///   - last: The time of the last evaluation, which may come from a schedule with another interval.
    ///   - oldest: Missed evaluations before this time are skipped.
    package func due(
        after last: Int64,
        at now: Int64,
        since oldest: Int64
    ) -> (
        times: [Int64], missedCount: Int
    ) {
        let latest = latest(at: now)
        guard latest > last else { return ([], 0) }
        let first = self.latest(at: last) + interval
        let start = min(max(first, self.latest(at: oldest - 1) + interval), latest)
        return (
            Array(stride(from: start, through: latest, by: Int64.Stride(interval))),
            Int((start - first) / interval)
        )
    }
}
