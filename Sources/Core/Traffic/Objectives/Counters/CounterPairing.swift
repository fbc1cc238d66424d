internal import MetricsModel
internal import PromQL

/// Finds the times in which counters of one side of an indicator are missing while the other side has samples.
///
/// One side has the totals, and the other side has the good or bad events. A missing counter may be late, or
/// relabelling may have dropped it. But nothing is wrong if the sender has merely expired the counter for lack of
/// events. The events of the other side are therefore still counted, and the report only adds a warning.
struct CounterPairing {
    typealias Entry = EventCounting.Entry

    /// The labels by which series are paired; see ``sharedNames(_:_:check:)``.
    private let names: LabelNameSet
    /// The matchers that decide whether a series of the indicator's other side needs a partner in ``counters``.
    ///
    /// For example, a total of failed requests needs no counter of good events.
    private let filter: [LabelMatcher]
    private let counters: [Entry]
    private let births: Births
    private let times: CountingTimes
    /// The times in which a counter is not missing, keyed by the counter's values for the labels in ``names``.
    ///
    /// These are the times in which it has samples, the times before its first sample, and the times whose samples may
    /// still be in transit.
    private var sampled: [Labels: Coverage] = [:]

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
            // A counter is not missing before its first sample, because its first value includes the earlier events. A
            // series of deltas is never missing, because it pauses whenever it has no events.
            let end = counter.instrument.isOfDeltas ? times.samples.end : counter.life.start
            own.add(min(times.samples.start - 1, end)...end)
            if times.mayBeInTransit(last), !counter.life.endsWithMarker {
                own.add(last...last + CountingTimes.usualDelay(interval: interval))
            }
            sampled[key(of: counter), default: Coverage()].add(own)
        }
        self.sampled = sampled
    }

    /// Returns the names of the labels that have the same value in some series of `one` and some series of `other`.
    ///
    /// For example, `job` and `instance` are not in the result if the totals come from a load balancer.
    static func sharedNames(
        _ one: [Entry],
        _ other: [Entry],
        check: () throws -> Void
    ) throws -> Set<ByteString> {
        Set(try pairs(of: one, check).intersection(pairs(of: other, check)).map { $0[0] })
    }

    /// Returns the times in which `other` has samples, but none of the ``counters`` that are paired with it has any.
    func timesWithoutCounter(of other: Entry) -> Coverage {
        guard !other.instrument.isOfDeltas, filter.allMatch(other.instrument.labels) else {
            return Coverage()
        }
        let span = other.life.start - 1...other.life.span.upperBound
        return Coverage(sampled[key(of: other)]?.gaps(within: span) ?? [span])
    }

    /// For each counter that ends without an explanation, returns the span from its end to the last event of `others`.
    ///
    /// An end is explained by the expiry of an idle series, by a restart, or by the removal of the counter's target.
    func spansAfterEnds(
        beside others: [Entry],
        _ memory: MemoryAccount,
        check: () throws -> Void
    ) throws -> [ClosedRange<Int64>] {
        let counted = times.slots.range
        let members = Dictionary(grouping: others, by: key)
        let ofTargets = members.mapValues { Dictionary(grouping: $0, by: \.target) }
        let lastTimes = members.compactMapValues { $0.lazy.map(\.life.span.upperBound).max() }
        var groups: [[Labels]: SiblingSeries] = [:]
        func group(_ name: [Labels], of entries: [Entry]?) throws -> SiblingSeries {
            let group =
                try groups[name]
                ?? SiblingSeries(entries?.map { ($0.life, $0.end) } ?? [], in: memory)
            groups[name] = group
            return group
        }
        var spans: [ClosedRange<Int64>] = []
        for counter in counters where !counter.instrument.isOfDeltas {
            try check()
            let (end, key) = (counter.life.span.upperBound, key(of: counter))
            let delay = CountingTimes.usualDelay(interval: births.interval(of: counter.target))
            guard end < counted.upperBound, lastTimes[key] ?? .min > end + delay else { continue }
            let own = try group([key, counter.target], of: ofTargets[key]?[counter.target])
            guard !isEndExplained(of: counter, beside: own) else { continue }
            // A staleness marker can also mean that the counter's whole target was removed. After a marker, compare
            // only with the series of that target, because they show whether the target still exists.
            let compared = counter.life.endsWithMarker ? own : try group([key], of: members[key])
            guard let last = compared.reach(beyond: end...end + delay)?.lastEvent,
                last > max(end, counted.lowerBound)
            else { continue }
            spans.append(counter.life.scrapes(in: end...last).clamped(to: counted))
        }
        return spans
    }

    private func key(of entry: Entry) -> Labels { entry.instrument.labels.keeping(names) }

    /// Whether a counter has probably ended because it was idle, or because its target has restarted.
    ///
    /// - Parameter own: The series of the other side that have the counter's target and labels.
    private func isEndExplained(of counter: Entry, beside own: SiblingSeries) -> Bool {
        let life = counter.life
        if own.restarts(after: life) { return true }
        if life.isBusyAtEnd(interval: births.interval(of: counter.target), times) { return false }
        return own.hasDeclaredEnd(life) || !times.mayBeInTransit(life.span.upperBound)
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
