internal import MetricsModel
internal import PromQL

/// Pairs totals with the counters of their good or bad events, to find the times in which such a counter is missing.
///
/// The counter may be late, or dropped by relabelling. It may also have expired for lack of events, so the totals count
/// anyway, and the report warns.
struct CounterPairing {
    typealias Entry = EventCounting.Entry

    /// The labels by which series are paired: those of which both sides have a common value.
    ///
    /// They exclude `job` and `instance` if, for example, the totals come from a load balancer.
    private let names: LabelNameSet
    /// The matchers that exclude totals which need no counter, such as those of failed requests.
    private let filter: [LabelMatcher]
    private let parts: [Entry]
    private let births: Births
    private let times: CountingTimes
    /// The times in which any counter has samples or is yet to begin, by the labels in ``names``.
    private var sampled: [Labels: Coverage] = [:]

    static let withoutGood: ByteString =
        "At times a total has events but no counter of good events. These events count as bad, which is wrong if the counter is late or dropped."
    static let ended: ByteString =
        "A counter of good or bad events ends without a staleness marker, although its total continues. If it is late or dropped, its later events are missing."
    /// Senders remove an idle series after five minutes or more, so it has no event in this time before its end.
    private static let shortestExpiry = 4 * Slots.minute

    init(
        totals: [Entry],
        parts: [Entry],
        of indicator: CounterIndicator,
        _ births: Births,
        _ times: CountingTimes,
        check: () throws -> Void
    ) throws {
        let common = try Self.pairs(of: totals, check).intersection(Self.pairs(of: parts, check))
        let shared = Set(common.map { $0[0] })
        names = LabelNameSet(shared.map(\.string))
        filter = indicator.part.matchers.filter { shared.contains(ByteString($0.name)) }
        (self.parts, self.births, self.times) = (parts, births, times)
        var sampled: [Labels: Coverage] = [:]
        for part in parts {
            try check()
            var own = part.life.coverage(interval: births.interval(of: part.target))
            // A counter's first value includes the earlier events, and a series of deltas pauses while it has none.
            let end = part.instrument.isOfDeltas ? times.samples.end : part.life.start
            own.add(min(times.samples.start - 1, end)...end)
            sampled[key(of: part), default: Coverage()].add(own)
        }
        self.sampled = sampled
    }

    /// The times in which a total has samples but none of its counters has.
    func timesWithoutCounter(of total: Entry) -> Coverage {
        guard !total.instrument.isOfDeltas, filter.allMatch(total.instrument.labels) else {
            return Coverage()
        }
        let span = total.life.start - 1...total.life.span.upperBound
        return Coverage(sampled[key(of: total)]?.gaps(within: span) ?? [span])
    }

    /// The times from the end of a counter to the last event of its totals, if nothing explains that end.
    ///
    /// A staleness marker, a restart of the totals, and the expiry of an idle series each explain it.
    func spansAfterEnds(
        beside totals: [Entry],
        check: () throws -> Void
    ) throws -> [ClosedRange<Int64>] {
        let counted = times.slots.range
        let groups = Dictionary(grouping: totals, by: key)
        var spans: [ClosedRange<Int64>] = []
        for part in parts where !part.instrument.isOfDeltas && !part.life.endsWithMarker {
            try check()
            let end = part.life.span.upperBound
            let wasActive = max(part.life.start, part.life.lastChange) > end - Self.shortestExpiry
            guard end < counted.upperBound, wasActive || times.mayBeInTransit(end) else { continue }
            let delay = CountingTimes.usualDelay(interval: births.interval(of: part.target))
            let events = (groups[key(of: part)] ?? []).lazy.compactMap {
                Self.lastEvent(of: $0, continuing: end...end + delay)
            }
            guard let last = events.max(), last > max(end, counted.lowerBound) else { continue }
            spans.append((end...last).clamped(to: counted))
        }
        return spans
    }

    private func key(of entry: Entry) -> Labels { entry.instrument.labels.keeping(names) }

    /// The latest time at which a total may have an event before it restarts; nil unless it counts throughout `span`.
    private static func lastEvent(of total: Entry, continuing span: ClosedRange<Int64>) -> Int64? {
        let restart = total.life.interruptions.first {
            $0.span.upperBound > span.lowerBound && ($0.isReset || $0.hasNewStart)
        }
        let last = min(restart?.span.lowerBound ?? total.life.span.upperBound, total.end)
        guard total.life.start <= span.lowerBound, last > span.upperBound else { return nil }
        return min(last, total.life.lastChange)
    }

    /// The name and value of each label of the entries, without the metric names.
    private static func pairs(
        of entries: [Entry],
        _ check: () throws -> Void
    ) throws -> Set<[ByteString]> {
        try entries.reduce(into: []) { pairs, entry in
            try check()
            for (name, value) in entry.pairLabels.pairs {
                pairs.insert([ByteString(name), ByteString(value)])
            }
        }
    }
}
