internal import MetricsModel
internal import PromQL

/// The series whose first values in a range are counted as new events.
///
/// Their earlier samples are looked up afterwards, to find out whether the series had only paused and are not new.
struct NewSeries: Sendable {
    /// A series that seemed new but may only be returning after a gap.
    ///
    /// It may have earlier samples, and there is no evidence that it was reset after those samples.
    struct Return: Sendable {
        /// The time span in which the series has no readable samples, ending with the sample that made the series seem
        /// new.
        ///
        /// The span begins at most ``CountingTimes/longestLookback`` before the counted range.
        let gap: ClosedRange<Int64>
        /// The fraction of the series' first value after the gap that counts as new events.
        var newShare: Double
        var warning: ByteString = HiddenResets.warning
        /// Whether the samples before ``gap`` cannot be read.
        ///
        /// If so, only a restart within the gap proves that the series is new.
        var followsUnread = false
    }

    typealias Starts = [Labels: (
        time: Int64, value: Double, hasNewTarget: Bool, isBurst: Bool
    )]

    /// The labels that select the siblings of a series: the series of the same metric, bucket and target.
    ///
    /// The siblings can show that the target has restarted.
    private static let siblingLabels = LabelNameSet(
        Instrument.targetNames + [Labels.metricName, "le"]
    )

    private var starts: Starts = [:]

    /// Adds the series of one bucket or counter of an ``Instrument``, so that their earlier samples are looked up.
    ///
    /// If the target's process has just started, the series are added only if both of these conditions hold:
    /// - The series began while the target was already being scraped.
    /// - A deletion or retention may have removed samples from the range that was read.
    ///
    /// - Parameter endsGap: Whether the series begin with the scrape that ends a gap, so that their target is not new.
    mutating func add(
        _ life: Lifetime,
        part: Int,
        of instrument: Instrument,
        _ births: Births,
        _ times: CountingTimes,
        endsGap: Bool = false
    ) {
        let target = instrument.target
        let isKnown = endsGap || births.isScraped(target, at: life.start)
        let mayBeCut = times.hasRemovals && isKnown
        guard mayBeCut || !births.hasJustStarted(target) else { return }
        for series in instrument.parts[part].replicas {
            starts[instrument.source.labels(at: series)] = (
                life.start, life.firstValue, !isKnown,
                Births.isBurst(
                    life.firstValue,
                    followedBy: life.firstRate,
                    interval: births.interval(of: target)
                )
            )
        }
    }

    /// Finds the series that seemed new but have, or may have had, samples before `time`.
    ///
    /// - Parameter withNewTargets: Whether to also check the series of targets that seem new. The check looks for
    ///   samples up to ``CountingTimes/longestLookback`` before `time`.
    /// - Returns: The series found, by their labels. `isComplete` is false if the search for older or removed samples
    ///   failed.
    func returns(
        of sources: [[LabelMatcher]],
        before time: Int64,
        withNewTargets: Bool,
        _ storage: any TrafficStorage
    ) async throws -> (series: [Labels: Return], isComplete: Bool) {
        guard !starts.isEmpty else { return ([:], true) }
        let (span, memory) = (time - CountingTimes.longestLookback...time, storage.memory.part())
        let wanted = starts.filter { withNewTargets || !$0.value.hasNewTarget }
        let counts = try await Self.newCountSeries(of: wanted, after: span, storage, memory)
        let lastSamples = try await Self.lastSamples(
            of: Set(wanted.keys).subtracting(counts.keys),
            in: span,
            storage,
            memory
        )
        var (returns, lookups) = ([Labels: Return](), [Labels: Labels]())
        for (labels, start) in starts {
            guard let last = lastSamples[labels] else {
                lookups[labels] = counts[labels] ?? labels
                continue
            }
            guard 0 < last.value, last.value <= start.value else { continue }
            returns[labels] = Return(
                gap: last.time...start.time,
                newShare: (start.value - last.value) / start.value
            )
        }
        let history = UnreadHistory(
            storage: storage,
            sources: sources,
            lookbackStart: span.lowerBound
        )
        let unreadEnds = try? await history.ends(of: starts, lookups: lookups)
        for (labels, start) in starts {
            let last = lastSamples[labels]
            guard let end = unreadEnds?[labels], end > last?.time ?? .min else { continue }
            // If the series is not new but continues after removed samples, do not count its first value. That value
            // includes the events from the time whose samples were removed; see `Growth.afterDeletions`.
            let continues =
                last != nil || (1...CounterReading.longestPause).contains(start.time - end)
            let cause = last == nil ? TrafficCounts.partlyExpired : DeletedSamples.warning
            returns[labels] = Return(
                gap: min(end, start.time)...start.time,
                newShare: continues ? 0 : 1,
                warning: continues ? cause : UnreadHistory.warning,
                followsUnread: true
            )
        }
        return (
            try await Self.applyingHiddenResets(to: returns, storage, memory), unreadEnds != nil
        )
    }

    private static func lastSamples(
        of series: Set<Labels>,
        in span: ClosedRange<Int64>,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [Labels: CounterReading.Point] {
        guard !series.isEmpty else { return [:] }
        let source = try await summaries(including: Array(series), in: span, storage, memory)
        guard source.count > 0 else { return [:] }
        return try await storage.compute { check in
            var reading = CounterReading(in: memory)
            return try (0..<source.count).reduce(into: [:]) { samples, index in
                try check()
                let labels = source.labels(at: index)
                guard series.contains(labels) else { return }
                try reading.read([index], of: source, within: TimeRange(after: span))
                samples[labels] = reading.points.last
            }
        }
    }

    /// Maps each bucket series to its `_count` series, if the `_count` series has samples after `span` but none within
    /// it.
    ///
    /// Looking up the `_count` series instead of all buckets reads much less of the index.
    private static func newCountSeries(
        of starts: Starts,
        after span: ClosedRange<Int64>,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [Labels: Labels] {
        let buckets = Dictionary(
            grouping: starts.keys.filter { $0.first(of: Labels.metricName).hasSuffix("_bucket") }
        ) {
            $0.setting("le", to: "").setting(
                Labels.metricName,
                to: $0.first(of: Labels.metricName).dropLast("bucket".count) + "count"
            )
        }
        guard !buckets.isEmpty, let end = starts.values.map(\.time).max() else { return [:] }
        let source = try await summaries(
            including: Array(buckets.keys),
            in: span.lowerBound...end,
            storage,
            memory
        )
        return try await storage.compute { check in
            var (counts, reading) = ([Labels: Labels](), CounterReading(in: memory))
            for series in 0..<source.count {
                try check()
                let labels = source.labels(at: series)
                guard let own = buckets[labels] else { continue }
                try reading.read([series], of: source, within: TimeRange(after: span))
                for bucket in own where reading.points.isEmpty { counts[bucket] = labels }
            }
            return counts
        }
    }

    /// Returns `returns`, corrected for the counter resets that only other series of the same targets reveal.
    ///
    /// ``HiddenResets`` decides whether each gap contains a reset, in the same way as for a gap inside the counted
    /// range.
    private static func applyingHiddenResets(
        to returns: [Labels: Return],
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [Labels: Return] {
        let gaps = Coverage(returns.values.map(\.gap)).spans
        guard let first = gaps.first, let last = gaps.last else { return returns }
        let span =
            first.lowerBound - CounterReading.longestPause...last.upperBound
            + CounterReading.longestPause
        let source = try await summaries(
            including: returns.keys.map { $0.keeping(siblingLabels) },
            in: span,
            storage,
            memory
        )
        return try await storage.compute { check in
            var (births, reading, returns) = (Births(), CounterReading(in: memory), returns)
            var found: [(series: Labels, target: Labels, gap: Lifetime.Interruption?)] = []
            for instrument in try Instrument.all(in: source, memory, check: check) {
                for part in instrument.parts {
                    try check()
                    try reading.read(part.replicas, of: source, within: TimeRange(after: span))
                    guard let life = try Lifetime(reading, in: memory) else { continue }
                    births.add(life, of: instrument.target)
                    for labels in part.replicas.map(source.labels(at:)) {
                        guard let end = returns[labels]?.gap.upperBound else { continue }
                        let gap = life.interruptions.first { $0.span.upperBound == end }
                        found.append((labels, instrument.target, gap))
                    }
                }
            }
            births.finish(scrapes: [:])
            for (series, target, gap) in found {
                guard let resets = births.hiddenResets(of: target), let known = returns[series]
                else { continue }
                if let gap, !known.followsUnread {
                    let verdict = resets.verdict(on: gap)
                    guard verdict.isReset else { continue }
                    returns[series] = verdict.isCertain ? nil : Return(gap: gap.span, newShare: 1)
                } else if resets.hasRestart(whollyIn: known.gap) {
                    returns[series] = nil
                }
            }
            return returns
        }
    }

    private static func summaries(
        including series: [Labels],
        in span: ClosedRange<Int64>,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> any SeriesSource {
        try await storage.series(
            LabelMatcher.selector(including: series),
            in: TimeRange(after: span),
            use: CountingTimes.summaryUse(edges: [span.lowerBound, span.upperBound]),
            memory: memory
        )
    }
}

extension [Labels: NewSeries.Return] {
    /// Returns the entry for one bucket or counter of an ``Instrument``.
    ///
    /// If several of its HA replicas have an entry, the entry with the smallest `newShare` is returned.
    func entry(forPart part: Int, of instrument: Instrument) -> NewSeries.Return? {
        guard !isEmpty else { return nil }
        return instrument.parts[part].replicas.compactMap { self[instrument.source.labels(at: $0)] }
            .min { $0.newShare < $1.newShare }
    }
}
