internal import MetricsModel

/// Recognises good events that are scraped apart from their totals, as when the totals come from a load balancer.
///
/// If such counters counted at their scrapes, a window could have one scrape more of the total than of the good events,
/// and all events of that scrape would be bad. So their events are spread over the time between two scrapes.
enum SeparateScrapes {
    typealias Entry = EventCounting.Entry

    static let warning: ByteString =
        "The good events are scraped apart from their total, so the bad events are an estimate. Good events that Engram has not received count as bad. If possible, use a counter of bad events instead."

    /// Whether each side has a series that is not scraped together with a series of the other side.
    static func exist(totals: [Entry], good: [Entry], _ births: Births) -> Bool {
        let spans = Dictionary(totals.lazy.map { ($0.target, $0.life.span) }) {
            min($0.lowerBound, $1.lowerBound)...max($0.upperBound, $1.upperBound)
        }
        let goodTargets = Set(good.lazy.map(\.target))
        if !goodTargets.isSubset(of: spans.keys), !goodTargets.isSuperset(of: spans.keys) {
            return true
        }
        // One target with regular scrapes is enough, because the timestamps of the others may merely be irregular.
        let isTogether = good.contains { entry in
            guard let total = spans[entry.target] else { return false }
            let (own, interval) = (entry.life.span, max(1, births.interval(of: entry.target)))
            func isWholeIntervals(_ distance: Int64) -> Bool {
                let rest = abs(distance) % interval
                return min(rest, interval - rest) <= entry.life.timeTolerance
            }
            // A series of deltas pauses while it has no events, so its samples do not show the interval.
            return entry.instrument.isOfDeltas
                || isWholeIntervals(own.lowerBound - total.lowerBound)
                || isWholeIntervals(own.upperBound - total.upperBound)
        }
        return !isTogether && !totals.isEmpty && !good.isEmpty
    }
}
