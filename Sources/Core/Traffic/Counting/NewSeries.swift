internal import MetricsModel
internal import PromQL

/// The series whose first values in a range count as new events; earlier samples show whether they have only paused.
struct NewSeries: Sendable {
    /// A series that has earlier samples, and is not certain to have been reset since.
    struct Return: Sendable {
        /// From its last earlier sample to its first sample in the range.
        let gap: ClosedRange<Int64>
        /// The fraction of its first value that counts as new.
        var newShare: Double
    }

    private typealias Starts = [Labels: (time: Int64, value: Double, hasNewTarget: Bool)]

    /// The labels that a series shares with the series that can show a restart of its target.
    private static let siblingLabels = LabelNameSet(
        Instrument.targetNames + [Labels.metricName, "le"]
    )

    private var starts: Starts = [:]

    /// Adds the part of an instrument that `life` describes, unless its process has just started.
    mutating func add(_ life: Lifetime, part: Int, of instrument: Instrument, _ births: Births) {
        let target = instrument.target
        guard !births.hasJustStarted(target) else { return }
        for series in instrument.parts[part].replicas {
            starts[instrument.source.labels(at: series)] = (
                life.start, life.firstValue, !births.isScraped(target, at: life.start)
            )
        }
    }

    /// The series that return from the month before a time.
    ///
    /// - Parameter withNewTargets: Whether to look up the series of targets that seem to be new, too.
    func returns(
        before time: Int64,
        withNewTargets: Bool,
        _ storage: any TrafficStorage
    ) async throws -> [Labels: Return] {
        let wanted = starts.filter { withNewTargets || !$0.value.hasNewTarget }
        guard !wanted.isEmpty else { return [:] }
        let (span, memory) = (time - CountingTimes.longestLookback...time, storage.memory.part())
        let starts = try await Self.removingNewHistograms(
            from: wanted,
            after: span,
            storage,
            memory
        )
        guard !starts.isEmpty else { return [:] }
        let source = try await Self.summaries(
            including: Array(starts.keys),
            in: span,
            storage,
            memory
        )
        guard source.count > 0 else { return [:] }
        let returns: [Labels: Return] = try await storage.compute { check in
            var reading = CounterReading(in: memory)
            return try (0..<source.count).reduce(into: [:]) { returns, series in
                try check()
                let labels = source.labels(at: series)
                guard let start = starts[labels] else { return }
                try reading.read([series], of: source, within: TimeRange(after: span))
                guard let last = reading.points.last, 0 < last.value, last.value <= start.value
                else { return }
                returns[labels] = Return(
                    gap: last.time...start.time,
                    newShare: (start.value - last.value) / start.value
                )
            }
        }
        return try await Self.applyingHiddenResets(to: returns, storage, memory)
    }

    /// Leaves out the buckets whose series `_count` begins after a span; its index is much smaller than that of buckets.
    private static func removingNewHistograms(
        from starts: Starts,
        after span: ClosedRange<Int64>,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> Starts {
        let buckets = Dictionary(
            grouping: starts.keys.filter { $0.first(of: Labels.metricName).hasSuffix("_bucket") }
        ) {
            $0.setting("le", to: "").setting(
                Labels.metricName,
                to: $0.first(of: Labels.metricName).dropLast("bucket".count) + "count"
            )
        }
        guard !buckets.isEmpty, let end = starts.values.map(\.time).max() else { return starts }
        let source = try await summaries(
            including: Array(buckets.keys),
            in: span.lowerBound...end,
            storage,
            memory
        )
        return try await storage.compute { check in
            var (starts, reading) = (starts, CounterReading(in: memory))
            for series in 0..<source.count {
                try check()
                guard let own = buckets[source.labels(at: series)] else { continue }
                try reading.read([series], of: source, within: TimeRange(after: span))
                for bucket in own where reading.points.isEmpty { starts[bucket] = nil }
            }
            return starts
        }
    }

    /// Reads the targets' other series, and judges each gap as a count would whose range includes it.
    private static func applyingHiddenResets(
        to returns: [Labels: Return],
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [Labels: Return] {
        let gaps = Coverage(returns.values.map(\.gap)).spans
        guard let first = gaps.first, let last = gaps.last else { return [:] }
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
            var found: [(series: Labels, target: Labels, gap: Lifetime.Interruption)] = []
            for instrument in try Instrument.all(in: source, memory, check: check) {
                for part in instrument.parts {
                    try check()
                    try reading.read(part.replicas, of: source, within: TimeRange(after: span))
                    guard let life = try Lifetime(reading, in: memory) else { continue }
                    births.add(life, of: instrument.target)
                    for labels in part.replicas.map(source.labels(at:)) {
                        guard let end = returns[labels]?.gap.upperBound,
                            let gap = life.interruptions.first(where: { $0.span.upperBound == end })
                        else { continue }
                        found.append((labels, instrument.target, gap))
                    }
                }
            }
            births.finish(scrapes: [:])
            for (series, target, gap) in found {
                guard let verdict = births.hiddenResets(of: target)?.verdict(on: gap),
                    verdict.isReset
                else { continue }
                returns[series] = verdict.isCertain ? nil : Return(gap: gap.span, newShare: 1)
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
    /// The fraction of the first value of an instrument's part that is new.
    func newShare(ofPart part: Int, of instrument: Instrument) -> Double {
        isEmpty
            ? 1
            : instrument.parts[part].replicas.compactMap {
                self[instrument.source.labels(at: $0)]?.newShare
            }.min() ?? 1
    }
}
