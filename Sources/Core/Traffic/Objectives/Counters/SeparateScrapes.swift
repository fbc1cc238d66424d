internal import MetricsModel

/// Recognises good events that are scraped separately from their totals, as when the totals come from a load balancer.
///
/// Events normally count at the time of their scrape. With separate scrapes, a window could then contain one more
/// scrape of the total than of the good events, and all events of that scrape would count as bad. To avoid this, the
/// events of such counters are spread over the time between two scrapes.
enum SeparateScrapes {
    typealias Entry = EventCounting.Entry

    static let warning: ByteString =
        "The good events are scraped apart from their total, so the bad events are an estimate. Good events that Engram has not received count as bad. If possible, use a counter of bad events instead."

    /// Whether some series of good events are scraped separately from the totals.
    ///
    /// This is true in two cases:
    /// - One target has only good events, and another target has only totals.
    /// - A target has both, but none of its series of good events is scraped at the same times as its totals.
    static func exist(totals: [Entry], good: [Entry], _ births: Births) -> Bool {
        let spans = Dictionary(totals.lazy.map { ($0.target, $0.life.span) }) {
            min($0.lowerBound, $1.lowerBound)...max($0.upperBound, $1.upperBound)
        }
        let ofTargets = Dictionary(grouping: good, by: \.target)
        let hasTotalAlone = spans.keys.contains { ofTargets[$0] == nil }
        return ofTargets.contains { target, entries in
            guard let total = spans[target] else { return hasTotalAlone }
            let interval = max(1, births.interval(of: target))
            // One series that is scraped together with the totals is enough to rule out separate scrapes, because the
            // other series may merely have irregular timestamps.
            return !entries.contains { isTogether($0, with: total, interval: interval) }
        }
    }

    /// Whether a series seems to be scraped together with the totals, whose samples span `total`.
    ///
    /// That is so if the first samples of both, or their last samples, are a whole number of scrape intervals apart.
    private static func isTogether(
        _ entry: Entry,
        with total: ClosedRange<Int64>,
        interval: Int64
    ) -> Bool {
        func isWholeIntervals(_ distance: Int64) -> Bool {
            let rest = abs(distance) % interval
            return min(rest, interval - rest) <= entry.life.timeTolerance
        }
        // Assume that a series of deltas is scraped together with the totals. Such a series pauses while it has no
        // events, so the times of its samples do not show when it is scraped.
        return entry.instrument.isOfDeltas
            || isWholeIntervals(entry.life.start - total.lowerBound)
            || isWholeIntervals(entry.life.span.upperBound - total.upperBound)
    }
}
