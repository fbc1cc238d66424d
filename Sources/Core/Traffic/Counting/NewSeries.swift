internal import MetricsModel
internal import PromQL

/// The series whose first values in a range count as new events; earlier samples show whether they have only paused.
struct NewSeries: Sendable {
    /// A series that has earlier samples, and shows no reset since.
    struct Return: Sendable {
        let time: Int64
        /// The fraction of its first value that exceeds the last earlier value.
        let newShare: Double
    }

    private typealias Starts = [Labels: (
        time: Int64, value: Double, isBurst: Bool, hasNewTarget: Bool
    )]

    private var starts: Starts = [:]

    /// Adds the part of an instrument that `life` describes, unless its process has just started.
    mutating func add(_ life: Lifetime, part: Int, of instrument: Instrument, _ births: Births) {
        let target = instrument.target
        guard !births.hasJustStarted(target) else {
            return
        }
        let isBurst = Births.isBurst(
            life.firstValue,
            followedBy: life.firstRate,
            interval: births.interval(of: target)
        )
        for series in instrument.parts[part].replicas {
            starts[instrument.source.labels(at: series)] = (
                life.start, life.firstValue, isBurst, !births.isScraped(target, at: life.start)
            )
        }
    }

    /// The series of known targets that return from the day before a time.
    func returns(
        inDayBefore time: Int64,
        _ storage: any TrafficStorage
    ) async throws -> [Labels: Return] {
        try await Self.returns(
            among: starts.filter { !$0.value.hasNewTarget },
            from: time - Births.longestGap...time,
            storage
        )
    }

    /// The series that return from the month before a time; of known targets, only those that begin with a burst.
    func returns(
        inMonthBefore time: Int64,
        withNewTargets: Bool,
        _ storage: any TrafficStorage
    ) async throws -> [Labels: Return] {
        try await Self.returns(
            among: starts.filter { $0.value.hasNewTarget ? withNewTargets : $0.value.isBurst },
            from: time - CountingTimes.longestLookback...time,
            storage
        )
    }

    private static func returns(
        among starts: Starts,
        from span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [Labels: Return] {
        guard !starts.isEmpty else { return [:] }
        let (range, memory) = (TimeRange(after: span), storage.memory.part())
        let end = SummaryUse.Edges(
            firstEnd: span.upperBound,
            lastEnd: span.upperBound,
            count: 1,
            windowLength: nil
        )
        let source = try await storage.series(
            LabelMatcher.selector(including: Array(starts.keys)),
            in: range,
            use: end.map { SummaryUse(edges: [$0], needs: .resets) },
            memory: memory
        )
        guard source.count > 0 else { return [:] }
        return try await storage.compute { check in
            var reading = CounterReading(in: memory)
            return try (0..<source.count).reduce(into: [:]) { returns, series in
                try check()
                let labels = source.labels(at: series)
                guard let start = starts[labels] else { return }
                try reading.read([series], of: source, within: range)
                guard let last = reading.points.last?.value, 0 < last, last <= start.value else {
                    return
                }
                returns[labels] = Return(
                    time: start.time,
                    newShare: (start.value - last) / start.value
                )
            }
        }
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
