internal import MetricsModel
internal import PromQL

/// Finds the times in which a total lacks its counter of good or bad events, or such a counter lacks its total.
///
/// ``CounterPairing`` matches the totals with these counters.
struct MissingCounters {
    typealias Entry = EventCounting.Entry

    /// The time spans that follow the end of a counter, if nothing (such as a restart) explains that end.
    private(set) var afterEnds: [ClosedRange<Int64>] = []
    /// The totals that lack a counter of good or bad events, and the counters of such events that lack a total.
    ///
    /// Each entry is limited to the times in which its partner is missing. Its `warning` applies if the entry has
    /// events in those times.
    private(set) var unpaired: [(entry: Entry, warning: ByteString)] = []

    static let withoutGood: ByteString =
        "At times a total has events but no counter of good events. These events count as bad, which is wrong if the counter is late or dropped."
    static let withoutTotal: ByteString =
        "At times there are good or bad events but no total for them. If the total is late or dropped, the share of bad events is wrong."
    static let ended: ByteString =
        "A total, or a counter of good or bad events, ends while the other one continues. If it is late or dropped, its later events are missing."
    static let warnings = [withoutGood, withoutTotal, ended]

    init(
        totals: [Entry],
        parts: [Entry],
        of indicator: CounterIndicator,
        _ births: Births,
        _ times: CountingTimes,
        _ memory: MemoryAccount,
        check: () throws -> Void
    ) throws {
        let names = try CounterPairing.sharedNames(totals, parts, check: check)
        // A missing counter of bad events gets no warning, because a healthy service may not have one.
        let withoutPart = indicator.partKind == .good ? Self.withoutGood : nil
        for (counters, others, matchers, warning) in [
            (parts, totals, indicator.part.matchers, withoutPart),
            (totals, parts, [], Self.withoutTotal),
        ] {
            let pairing = try CounterPairing(
                counters,
                by: names,
                matching: matchers,
                births,
                times,
                check: check
            )
            afterEnds += try pairing.spansAfterEnds(beside: others, memory, check: check)
            guard let warning else { continue }
            for var other in others {
                try check()
                let leftOut = Coverage(other.measured?.gaps(within: .min ... .max) ?? [])
                let alone = pairing.timesWithoutCounter(of: other).spans.flatMap(leftOut.gaps)
                guard alone.contains(where: times.slots.range.overlaps) else { continue }
                try memory.charge(2 * MemoryLayout<Entry>.stride + 16 * alone.count)
                other.measured = Coverage(alone)
                unpaired.append((other, warning))
            }
        }
    }
}
