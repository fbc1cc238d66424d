internal import MetricsModel
internal import PromQL

/// Finds out when selectors have samples.
///
/// Each time span in these methods excludes its start and includes its end.
extension TrafficStorage {
    func hasSamples(_ selectors: [[LabelMatcher]], in span: ClosedRange<Int64>) async throws -> Bool
    {
        for matchers in selectors
        where try await !values(
            of: Labels.metricName,
            matching: matchers,
            in: TimeRange(after: span)
        ).isEmpty {
            return true
        }
        return false
    }

    /// Returns the members of `series` that have samples in a range.
    func existing(among series: Set<Labels>, in range: TimeRange) async throws -> Set<Labels> {
        var found: Set<Labels> = []
        for selector in try LabelMatcher.selectors(including: series) {
            found.formUnion(try await seriesLabels(selector, in: range).filter(series.contains))
        }
        return found
    }

    /// Returns a time by which every series that has samples in `span` has had another sample in `later`.
    ///
    /// Series without any sample in `later` are ignored.
    func latestReturn(
        of selectors: [[LabelMatcher]],
        from span: ClosedRange<Int64>,
        in later: ClosedRange<Int64>
    ) async throws -> Int64 {
        var absent: Set<Labels> = []
        for matchers in selectors {
            absent.formUnion(try await seriesLabels(matchers, in: TimeRange(after: span)))
        }
        // Search short time spans first, because most series continue without a gap.
        var (latest, step) = (later.lowerBound, later.lowerBound...later.lowerBound + Slots.hour)
        while !absent.isEmpty, step.lowerBound < later.upperBound {
            let found = try await existing(among: absent, in: TimeRange(after: step))
            if !found.isEmpty { latest = step.upperBound }
            absent.subtract(found)
            let length = min(8 * step.length, CountingTimes.longestLookback)
            step = step.upperBound...step.upperBound + length
        }
        return latest
    }

    /// The start of the first hour with samples, clamped to `span`; nil if there are no samples.
    ///
    /// - Parameter lookback: Samples of this many milliseconds before `span` count as samples of its first hour.
    func firstHour(
        of selectors: [[LabelMatcher]],
        in span: ClosedRange<Int64>,
        lookback: Int64 = 0
    ) async throws -> Int64? {
        var (low, high) = (span.lowerBound.roundedDown(to: Slots.hour), span.upperBound)
        guard span.length > 0 else { return nil }
        if try await hasSamples(
            selectors,
            in: span.lowerBound - lookback...min(low + Slots.hour, high)
        ) {
            return span.lowerBound
        }
        guard try await hasSamples(selectors, in: span) else { return nil }
        while high - low > Slots.hour {
            let middle = max(low + Slots.hour, ((low + high) / 2).roundedDown(to: Slots.hour))
            if try await hasSamples(selectors, in: (low...middle).clamped(to: span)) {
                high = middle
            } else {
                low = middle
            }
        }
        return max(low, span.lowerBound)
    }

    /// Returns how many milliseconds to look back from `time` to decide whether a series is new.
    ///
    /// The lookback doubles from one day up to 32 days until it includes samples; it is one day if none are found.
    func lookback(of selectors: [[LabelMatcher]], before time: Int64) async throws -> Int64 {
        for days: Int64 in [1, 2, 4, 8, 16, 32]
        where try await hasSamples(selectors, in: time - days * Slots.day...time) {
            return days * Slots.day
        }
        return Slots.day
    }

    /// For each target, the times of its successful scrapes according to its `up` series, in ascending order.
    func scrapes(
        of targets: Set<Labels>,
        in range: TimeRange,
        memory: MemoryAccount
    ) async throws -> [Labels: [Int64]] {
        guard !targets.isEmpty else { return [:] }
        let source = try await series(
            [.metric("up")] + LabelMatcher.selector(including: Array(targets)),
            in: range,
            use: nil,
            memory: memory
        )
        return try await compute { check in
            var (scrapes, reading) = ([Labels: [Int64]](), CounterReading(in: memory))
            for instrument in try Instrument.all(in: source, memory, check: check)
            where targets.contains(instrument.target) {
                try check()
                try reading.read(instrument.parts[0].replicas, of: source, within: range)
                try memory.charge(8 * reading.points.count)
                scrapes[instrument.target] = reading.points.filter { $0.value == 1 }.map(\.time)
            }
            return scrapes
        }
    }
}
