internal import MetricsModel
internal import PromQL

/// Counts events with two arbitrary queries, by evaluating them for each five-minute interval and adding up the
/// results.
struct QueryIndicator: Sendable {
    typealias Results = (series: [QueryResult.ResultSeries], warnings: [String])

    /// The query for all events; nil if ``part`` gives the share of bad events.
    let total: Expression?
    let part: Expression
    let partKind: EventKind
    /// The time to which the intervals are aligned, in milliseconds; if it is 0, they match the intervals of
    /// recordings.
    ///
    /// The alignment matters because the results of functions such as `absent` and `min_over_time` depend on where the
    /// intervals end.
    var origin: Int64 = 0
    let inputs: [QueryInput]
    /// Whether ``part``, or a selector on the right of `and` or `unless`, reads series that the total does not read.
    ///
    /// If such a series arrives late, the number of bad events is too high or too low.
    let readsSeparateSeries: Bool

    static let counterFunctions: [Function] = [.rate, .irate, .increase]

    init(total: Expression?, part: Expression, partKind: EventKind) throws {
        (self.total, self.part, self.partKind) = (total, part, partKind)
        let ofTotal = try total.map(QueryInput.all(of:))
        inputs = try (ofTotal ?? []) + QueryInput.all(of: part)
        // An error ratio has no separate query for its total. Treat the selector with the fewest matchers as the total,
        // because it is likely to select the most series.
        let widest = inputs.filter { !$0.isFilter }.min { $0.matcherCount < $1.matcherCount }
        let totals = Set(ofTotal?.filter { !$0.isFilter } ?? [widest].compactMap(\.self))
        readsSeparateSeries = !Set(inputs).subtracting(totals).allSatisfy { own in
            totals.contains { $0.includes(own) }
        }
    }

    var sources: [[LabelMatcher]] { inputs.flatMap(\.sources) }

    /// See ``Recording/lookback``.
    var lookback: Int64 {
        let beforeInterval = (inputs.map(\.reach).max() ?? 0) - Recording.interval
        return (beforeInterval + Slots.hour - 1).roundedDown(to: Slots.hour)
    }

    /// Whether a query may have results while no series exists.
    var hasDefault: Bool { queries.contains { $0.calls([.vector, .absent, .absentOverTime]) } }

    var queries: [Expression] { [total, part].compactMap(\.self) }

    /// Counts the events in `slots` by evaluating the queries.
    ///
    /// - Parameter recorded: The selector of the recorded counts. These counts show whether raw samples existed before
    ///   `slots`, even if the raw samples have expired.
    func count(
        in slots: Slots,
        from storage: any TrafficStorage,
        recordedAs recorded: [LabelMatcher]
    ) async throws -> TrafficCounts {
        var (counts, span) = (TrafficCounts(slots, in: storage.memory), slots.range)
        await counts.noteRemovals(of: sources, lookback: lookback, in: storage)
        guard hasDefault else {
            try await counts.addInParts(span, from: storage, sources: sources, lookback: lookback) {
                try await count(in: $0, gaps: nil, storage, $1)
            }
            return counts
        }
        var hasBegun = try await hasSamples(upTo: span.lowerBound, recordedAs: recorded, storage)
        if !hasBegun {
            guard let first = try await storage.firstHour(of: sources, in: span, lookback: lookback)
            else {
                return counts
            }
            span = (first.roundedDown(to: Slots.day)...span.upperBound).clamped(to: span)
        }
        try await counts.addInParts(span, from: storage) { slots, memory in
            let sampled = try await sampledTimes(in: slots, storage, memory)
            let gaps = SampleGaps(sampled: sampled, hasBegun: hasBegun, in: memory)
            hasBegun = hasBegun || !sampled.isEmpty
            return try await count(in: slots, gaps: gaps, storage, memory)
        }
        return counts
    }

    /// Whether the indicator has samples or recorded counts at or before `time`.
    ///
    /// Recent times are searched first, because they usually have samples and are cheap to read.
    private func hasSamples(
        upTo time: Int64,
        recordedAs recorded: [LabelMatcher],
        _ storage: any TrafficStorage
    ) async throws -> Bool {
        let measured = inputs.filter { !$0.isFilter }.map { ($0.sources, time - $0.offset) }
        for length in [Slots.hour, 7 * Slots.day, Indicator.reach] {
            for (selectors, end) in measured + [([recorded], time)]
            where try await storage.hasSamples(selectors, in: end - length...end) {
                return true
            }
        }
        return false
    }

    private func count(
        in slots: Slots,
        gaps: SampleGaps?,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> TrafficCounts {
        var (counts, gaps) = (TrafficCounts(slots, in: memory), gaps)
        let exact = try await exactResults(ofOpenIntervalIn: slots, storage, memory)
        var estimated = Events()
        func add(_ events: SampleColumns, as kind: EventKind, of budget: Labels) throws {
            if exact == nil, events.timestamps.last ?? .min > slots.range.upperBound {
                estimated = estimated.adding(kind.weights, times: events.values.last ?? 0)
            }
            let events = try gaps?.take(from: events, as: kind, of: budget) ?? events
            guard gaps == nil || !events.isEmpty else { return }
            try counts.add(intervals: events, as: kind, of: budget)
        }
        let scale = total?.calls([.rate, .irate]) == true ? Double(Recording.interval / 1000) : 1
        let totalKind: EventKind = partKind == .good ? .tested : .all
        for (index, kind) in [totalKind, partKind].suffix(queries.count).enumerated() {
            let result = try await evaluate(
                queries[index],
                in: slots,
                open: exact?[index],
                storage,
                memory
            )
            for warning in result.warnings {
                counts.addDoubt(ByteString(String(warning.prefix(300))))
            }
            for series in result.series {
                var events = SampleColumns()
                for (time, value) in zip(series.timestamps, series.values) where value.isFinite {
                    events.append(timestamp: time, value: max(0, value) * scale, start: 0)
                }
                if !series.histograms.isEmpty
                    || series.values.contains(where: { $0 < -1e-6 || $0.isInfinite })
                {
                    counts.addDoubt(
                        "A query gives histograms, or negative or infinite numbers. These are left out."
                    )
                }
                if total == nil, events.values.contains(where: { $0 > 1.001 }) {
                    counts.addDoubt(
                        "At times the ratio is above 1, so it is not a share, and the number of bad events is too high."
                    )
                }
                let budget = series.labels.setting(Labels.metricName, to: "")
                try add(events, as: kind, of: budget)
                guard total == nil else { continue }
                events.values = events.values.map { _ in 1 }
                try add(events, as: .all, of: budget)
            }
        }
        try gaps?.addOutages(to: &counts)
        guard !counts.flows.isEmpty else { return counts }
        let warnings = warnings
        for warning in warnings { counts.addDoubt(warning) }
        // Looking for stalled series takes a second read, so skip it if the counts already have a warning.
        if warnings.isEmpty {
            let stalled = try? await timesOfStalledSeries(in: slots, storage, memory.part())
            for span in stalled ?? [] { counts.addDoubt(StalledSeries.warning, in: span) }
            if stalled == nil { counts.addDoubt(TrafficCounts.unreadPast) }
        }
        // Warn if the counts of the incomplete last interval are estimates. For an error ratio only the bad events
        // matter, because its total is the elapsed time, which is exact.
        if abs(estimated.bad) > 1e-9 * max(1, estimated.all) || total != nil && estimated.all > 0 {
            counts.addDoubt(OpenInterval.warning)
        }
        return counts
    }

    /// Returns the results of the queries for the elapsed part of the last interval of `slots`.
    ///
    /// Returns nil if that interval is complete, or if the results can only be estimated; see
    /// ``OpenInterval/results(of:from:_:)``.
    private func exactResults(
        ofOpenIntervalIn slots: Slots,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [[Labels: Double]]? {
        let end = slots.range.upperBound
        let start = (end - origin).roundedDown(to: Recording.interval) + origin
        // Skip error ratios and rates, because their results for parts of an interval do not add up. Skip `increase`
        // too, because it needs two samples in its range.
        guard start < end, total != nil,
            !queries.contains(where: { $0.calls(Self.counterFunctions) })
        else { return nil }
        return try await OpenInterval(span: start...end).results(of: queries, from: storage, memory)
    }

    /// The ends of the intervals in which any selector other than a filter has samples.
    private func sampledTimes(
        in slots: Slots,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> Set<Int64> {
        var times: Set<Int64> = []
        var evaluated: Set<ByteString> = []
        for query in try inputs.filter({ !$0.isFilter }).flatMap({ try $0.sources.map($0.presence) }
        )
        where evaluated.insert(ByteString(query.description)).inserted {
            for series in try await evaluate(query, in: slots, storage, memory).series {
                times.formUnion(series.timestamps)
            }
        }
        return times
    }

    /// Returns a result for each interval that overlaps the slots, with the end of the interval as its time.
    ///
    /// If the slots end inside an interval, the query for that last interval is evaluated at the end of the slots. The
    /// results for the last interval are appended as separate series, and count in proportion to the elapsed part of
    /// the interval.
    ///
    /// - Parameter open: The exact results for the elapsed part of the last interval, if they are known. This function
    ///   scales them up to a whole interval, so that the proportional counting gives the exact results again.
    private func evaluate(
        _ query: Expression,
        in slots: Slots,
        open: [Labels: Double]? = nil,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> Results {
        let (end, step) = (slots.range.upperBound, Recording.interval)
        let first = (slots.range.lowerBound - origin).roundedDown(to: step) + origin + step
        let last = (end - origin).roundedDown(to: step) + origin
        let whole: Results =
            first > last
            ? ([], []) : try await Self.evaluate(query, at: first...last, storage, memory)
        guard last < end else { return whole }
        let rest = try await Self.evaluate(query, at: end...end, storage, memory)
        let scaled = rest.series.map {
            var series = $0
            series.timestamps = series.timestamps.map { _ in last + step }
            if let value = open.map({ $0[series.labels] ?? 0 }) {
                series.values = series.values.map { _ in value * Double(step) / Double(end - last) }
            }
            return series
        }
        return (whole.series + scaled, whole.warnings + rest.warnings)
    }

    static func evaluate(
        _ query: Expression,
        at times: ClosedRange<Int64>,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> Results {
        let steps = QueryParameters(
            start: times.lowerBound,
            end: times.upperBound,
            step: Recording.interval
        )
        let result = try await storage.evaluate(
            try QueryPlan(expression: query, text: query.description, parameters: steps),
            memory: memory
        )
        guard case .matrix(let matrix) = result.value else { return ([], result.warnings) }
        return (matrix, result.warnings)
    }
}
