internal import MetricsModel

/// Finds the times in which events count as bad because a counter of good events has no samples any more.
///
/// The counter may be late, or dropped by relabelling. It may also have expired because all events fail, so the events
/// have to count.
struct MissingGoodCounters {
    typealias Entry = EventCounting.Entry

    /// The doubtful events happened after the start of a span and up to its end.
    private(set) var spans: [ClosedRange<Int64>] = []

    static let warning: ByteString =
        "A counter of good events ends without a staleness marker, although its total continues. If its samples are late or dropped, its later events count as bad."

    init(totals: [Entry], good: [Entry], _ births: Births, _ times: CountingTimes) {
        let counted = times.slots.range
        let ended = good.filter {
            !$0.instrument.isOfDeltas && !$0.life.endsWithMarker
                && $0.life.span.upperBound < counted.upperBound
        }
        guard !ended.isEmpty else { return }
        func later(_ first: Entry, _ second: Entry) -> Entry {
            second.life.span.upperBound > first.life.span.upperBound ? second : first
        }
        let ofPairs = Dictionary(totals.lazy.map { ($0.pairLabels, $0) }, uniquingKeysWith: later)
        let ofTargets = Dictionary(totals.lazy.map { ($0.target, $0) }, uniquingKeysWith: later)
        for counter in ended {
            let end = counter.life.span.upperBound
            let delay = CountingTimes.usualDelay(interval: births.interval(of: counter.target))
            // If no total has the counter's labels, only its activity tells it from an idle series that has expired.
            let wasActive = counter.life.lastChange > end - delay
            guard
                let total = ofPairs[counter.pairLabels]
                    ?? (wasActive ? ofTargets[counter.target] : nil),
                total.life.start <= end
            else { continue }
            let restart = total.life.interruptions.first { $0.span.upperBound > end }
            let last = min(restart?.span.lowerBound ?? total.life.span.upperBound, total.end)
            let lastEvent = min(last, total.life.lastChange)
            guard last > end + delay, lastEvent > max(end, counted.lowerBound) else { continue }
            spans.append((end...lastEvent).clamped(to: counted))
        }
    }
}
