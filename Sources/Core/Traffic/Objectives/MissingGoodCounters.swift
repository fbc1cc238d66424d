internal import MetricsModel

/// Finds the events that count as bad because a counter of good events has no samples.
///
/// The counter may be late, or dropped by relabelling. It may also have expired because all events fail, so the events
/// have to count.
struct MissingGoodCounters {
    typealias Entry = EventCounting.Entry

    let totals: [Entry]
    let good: [Entry]
    let births: Births
    let times: CountingTimes

    static let ended: ByteString =
        "A counter of good events ends without a staleness marker, although its total continues. If its samples are late or dropped, its later events count as bad."
    static let absent: ByteString =
        "At times some targets have events but no counter of good events, so all their events count as bad."

    /// Whether a target has events but no good counter, although other targets have both.
    var hasTargetWithoutCounter: Bool {
        let targets = Set(good.map(\.target))
        return totals.contains { targets.contains($0.target) }
            && totals.contains {
                $0.life.lastChange > times.slots.range.lowerBound
                    && $0.life.start < times.slots.range.upperBound && !targets.contains($0.target)
            }
    }

    /// The times from the end of a good counter to the last event of its totals, if no marker or restart explains the end.
    func spansAfterEnds(check: () throws -> Void) throws -> [ClosedRange<Int64>] {
        let counted = times.slots.range
        let ended = good.filter {
            !$0.instrument.isOfDeltas && !$0.life.endsWithMarker
                && $0.life.span.upperBound < counted.upperBound
        }
        guard !ended.isEmpty else { return [] }
        let names = LabelNameSet(
            Self.labelNames(of: totals).intersection(Self.labelNames(of: good)).map(\.string)
        )
        let groups = Dictionary(grouping: totals) { $0.pairLabels.keeping(names) }
        var spans: [ClosedRange<Int64>] = []
        for counter in ended {
            try check()
            let (end, key) = (counter.life.span.upperBound, counter.pairLabels.keeping(names))
            let delay = CountingTimes.usualDelay(interval: births.interval(of: counter.target))
            // A counter with further labels has only a part of the good events, so it is assumed to have expired if it
            // was idle.
            guard key == counter.pairLabels || counter.life.lastChange > end - delay else {
                continue
            }
            let events = (groups[key] ?? []).lazy.compactMap {
                Self.lastEvent(of: $0, continuing: end...end + delay)
            }
            guard let last = events.max(), last > max(end, counted.lowerBound) else { continue }
            spans.append((end...last).clamped(to: counted))
        }
        return spans
    }

    /// The latest time at which a total may have an event before it restarts; nil unless it counts throughout `span`.
    private static func lastEvent(of total: Entry, continuing span: ClosedRange<Int64>) -> Int64? {
        let restart = total.life.interruptions.first {
            $0.span.upperBound > span.lowerBound && ($0.isReset || $0.hasNewStart)
        }
        let last = min(restart?.span.lowerBound ?? total.life.span.upperBound, total.end)
        guard total.life.start <= span.lowerBound, last > span.upperBound else { return nil }
        return min(last, total.life.lastChange)
    }

    private static func labelNames(of entries: [Entry]) -> Set<ByteString> {
        entries.reduce(into: []) { names, entry in
            names.formUnion(entry.instrument.labels.pairs.map { ByteString($0.name) })
        }
    }
}
