internal import MetricsModel
internal import PromQL

/// Finds the times in which counters of one side of an indicator are missing while the other side has samples.
///
/// One side has the totals, and the other side has the good or bad events. A missing counter may be late, or dropped by
/// relabelling. It may also have expired for lack of events, so the other side counts anyway, and the report warns.
struct CounterPairing {
    typealias Entry = EventCounting.Entry

    /// The labels by which series are paired; see ``sharedNames(_:_:check:)``.
    private let names: LabelNameSet
    /// Only the series of the other side that match need a counter; a total of failed requests needs no good counter.
    private let filter: [LabelMatcher]
    private let counters: [Entry]
    private let births: Births
    private let times: CountingTimes
    /// The times in which any counter has samples, is yet to begin or may be in transit, by the labels in ``names``.
    private var sampled: [Labels: Coverage] = [:]

    static let withoutGood: ByteString =
        "At times a total has events but no counter of good events. These events count as bad, which is wrong if the counter is late or dropped."
    static let withoutTotal: ByteString =
        "At times there are good or bad events but no total for them. If the total is late or dropped, the share of bad events is wrong."
    static let ended: ByteString =
        "A total, or a counter of good or bad events, ends while the other one continues. If it is late or dropped, its later events are missing."
    /// Senders remove an idle series after five minutes or more, so it has no event in this time before its end.
    private static let shortestExpiry = 4 * Slots.minute

    /// - Parameter matchers: The selector of the counters.
    init(
        _ counters: [Entry],
        by shared: Set<ByteString>,
        matching matchers: [LabelMatcher],
        _ births: Births,
        _ times: CountingTimes,
        check: () throws -> Void
    ) throws {
        names = LabelNameSet(shared.map(\.string))
        filter = matchers.filter { shared.contains(ByteString($0.name)) }
        (self.counters, self.births, self.times) = (counters, births, times)
        var sampled: [Labels: Coverage] = [:]
        for counter in counters {
            try check()
            let (interval, last) = (
                births.interval(of: counter.target), counter.life.span.upperBound
            )
            var own = counter.life.coverage(interval: interval)
            // A counter's first value includes the earlier events, and a series of deltas pauses while it has none.
            let end = counter.instrument.isOfDeltas ? times.samples.end : counter.life.start
            own.add(min(times.samples.start - 1, end)...end)
            if times.mayBeInTransit(last), !counter.life.endsWithMarker {
                own.add(last...last + CountingTimes.usualDelay(interval: interval))
            }
            sampled[key(of: counter), default: Coverage()].add(own)
        }
        self.sampled = sampled
    }

    /// The names of the labels of which both sides have a common value.
    ///
    /// They exclude `job` and `instance` if, for example, the totals come from a load balancer.
    static func sharedNames(
        _ one: [Entry],
        _ other: [Entry],
        check: () throws -> Void
    ) throws -> Set<ByteString> {
        Set(try pairs(of: one, check).intersection(pairs(of: other, check)).map { $0[0] })
    }

    /// The times in which a series of the other side has samples but none of its counters has.
    func timesWithoutCounter(of other: Entry) -> Coverage {
        guard !other.instrument.isOfDeltas, filter.allMatch(other.instrument.labels) else {
            return Coverage()
        }
        let span = other.life.start - 1...other.life.span.upperBound
        return Coverage(sampled[key(of: other)]?.gaps(within: span) ?? [span])
    }

    /// The times from the end of a counter to the last event of the other side, if nothing explains that end.
    ///
    /// The expiry of an idle series, a restart, and the removal of the counter's target each explain it.
    func spansAfterEnds(
        beside others: [Entry],
        check: () throws -> Void
    ) throws -> [ClosedRange<Int64>] {
        let counted = times.slots.range
        let groups = Dictionary(grouping: others, by: key)
        let ofTargets = groups.mapValues { Dictionary(grouping: $0, by: \.target) }
        let lastTimes = groups.compactMapValues { $0.lazy.map(\.life.span.upperBound).max() }
        var spans: [ClosedRange<Int64>] = []
        for counter in counters where !counter.instrument.isOfDeltas {
            try check()
            let (end, key) = (counter.life.span.upperBound, key(of: counter))
            let delay = CountingTimes.usualDelay(interval: births.interval(of: counter.target))
            let own = ofTargets[key]?[counter.target] ?? []
            guard end < counted.upperBound, lastTimes[key] ?? .min > end + delay,
                !isEndExplained(of: counter, beside: own)
            else { continue }
            // A target that is removed ends with markers too, so only its own series show that it still exists.
            let events = (counter.life.endsWithMarker ? own : groups[key] ?? []).lazy.compactMap {
                Self.lastEvent(of: $0, continuing: end...end + delay)
            }
            guard let last = events.max(), last > max(end, counted.lowerBound) else { continue }
            spans.append(counter.life.scrapes(in: end...last).clamped(to: counted))
        }
        return spans
    }

    private func key(of entry: Entry) -> Labels { entry.instrument.labels.keeping(names) }

    /// Whether a counter has probably ended because it was idle, or because its target has restarted.
    ///
    /// - Parameter own: The series of the other side that have the counter's target and labels.
    private func isEndExplained(of counter: Entry, beside own: [Entry]) -> Bool {
        let (life, end) = (counter.life, counter.life.span.upperBound)
        let breaks = own.flatMap { other in
            other.life.interruptions.filter { $0.span.contains(end + life.timeTolerance) }
        }
        if breaks.contains(where: { $0.isReset || $0.hasNewStart }) { return true }
        // The first sample that was read is an event only if the series began with it.
        let isNew = life.start - times.samples.start > 2 * births.interval(of: counter.target)
        if max(isNew ? life.start : .min, life.lastChange) > end - Self.shortestExpiry {
            return false
        }
        // A failed scrape gives markers to all series of the target, so such a marker does not show an expiry.
        let hasExpired = life.endsWithMarker && !breaks.contains(where: \.hasMarker)
        return hasExpired || !times.mayBeInTransit(end)
    }

    /// The latest time at which a series may have an event before it restarts; nil unless it counts throughout `span`.
    private static func lastEvent(of entry: Entry, continuing span: ClosedRange<Int64>) -> Int64? {
        let restart = entry.life.interruptions.first {
            $0.span.upperBound > span.lowerBound && ($0.isReset || $0.hasNewStart)
        }
        let last = min(restart?.span.lowerBound ?? entry.life.span.upperBound, entry.end)
        guard entry.life.start <= span.lowerBound, last > span.upperBound else { return nil }
        return min(last, entry.life.lastChange)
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
