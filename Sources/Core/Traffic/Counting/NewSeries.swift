internal import MetricsModel
internal import PromQL

/// The series that appear in a range while their targets are being scraped; earlier samples show whether they are old.
struct NewSeries: Sendable {
    private typealias Starts = [Labels: (time: Int64, value: Double, isBurst: Bool)]

    /// A label whose values need a longer pattern than this many bytes does not narrow the lookup.
    private static let maximumPatternSize = 16 << 10

    private var starts: Starts = [:]

    /// Adds the part of an instrument that `life` describes, unless its target is new too.
    mutating func add(_ life: Lifetime, part: Int, of instrument: Instrument, _ births: Births) {
        let target = instrument.target
        guard births.isScraped(target, at: life.start), !births.hasJustStarted(target) else {
            return
        }
        let isBurst = Births.isBurst(
            life.firstValue,
            followedBy: life.firstRate,
            interval: births.interval(of: target)
        )
        for series in instrument.parts[part].replicas {
            starts[instrument.source.labels(at: series)] = (life.start, life.firstValue, isBurst)
        }
    }

    /// The times at which series return without a visible reset that have samples in the day before a time.
    func returns(inDayBefore time: Int64, _ storage: any TrafficStorage) async throws -> [Int64] {
        try await Self.returns(among: starts, from: time - Births.longestGap...time, storage)
    }

    /// Like ``returns(inDayBefore:_:)``, but looks back for a month, and only for the rare series that begin with a burst.
    func returns(inMonthBefore time: Int64, _ storage: any TrafficStorage) async throws -> [Int64] {
        try await Self.returns(
            among: starts.filter(\.value.isBurst),
            from: time - CountingTimes.longestLookback...time,
            storage
        )
    }

    private static func returns(
        among starts: Starts,
        from span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [Int64] {
        guard !starts.isEmpty else { return [] }
        let (range, memory) = (TimeRange(after: span), storage.memory.part())
        let end = SummaryUse.Edges(
            firstEnd: span.upperBound,
            lastEnd: span.upperBound,
            count: 1,
            windowLength: nil
        )
        let source = try await storage.series(
            selector(including: Array(starts.keys)),
            in: range,
            use: end.map { SummaryUse(edges: [$0], needs: .resets) },
            memory: memory
        )
        guard source.count > 0 else { return [] }
        return try await storage.compute { check in
            var reading = CounterReading(in: memory)
            return try (0..<source.count).compactMap { series in
                try check()
                guard let start = starts[source.labels(at: series)] else { return nil }
                try reading.read([series], of: source, within: range)
                let last = reading.points.last?.value ?? 0
                return 0 < last && last <= start.value ? start.time : nil
            }
        }
    }

    /// One selector that matches all given series, and few others.
    private static func selector(including series: [Labels]) throws -> [LabelMatcher] {
        try (series.min()?.pairs ?? []).compactMap { label in
            let values = series.map { $0.first(of: label.name) }.distinctByBytes()
            guard values.count > 1 else {
                return LabelMatcher(name: label.name, equals: label.value)
            }
            let pattern = values.map(LabelMatcher.literalPattern).joined(separator: "|")
            return pattern.utf8.count > maximumPatternSize
                ? nil : try LabelMatcher(name: label.name, operation: .matches, value: pattern)
        }
    }
}
