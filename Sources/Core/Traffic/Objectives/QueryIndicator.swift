internal import MetricsModel
internal import PromQL

/// Counts events with any two queries, by evaluating them for each five minutes and adding up the results.
struct QueryIndicator: Sendable {
    /// nil if ``part`` is the share of bad events.
    let total: Expression?
    let part: Expression
    let partKind: EventKind

    private static let inexact: ByteString =
        "The queries are not plain sums of counters, so PromQL computes them. It misses the first value of a new series, and an empty result counts as no events."

    func sources() throws -> [[LabelMatcher]] {
        try ((total?.selectors ?? []) + part.selectors).flatMap {
            try TrafficMetric($0)?.selection().sources() ?? [$0]
        }
    }

    func count(in slots: Slots, from storage: any TrafficStorage) async throws -> TrafficCounts {
        var counts = TrafficCounts(slots, in: storage.memory)
        try await counts.addInParts(slots.range, from: storage, sources: try sources()) {
            slots,
            memory in
            var counts = TrafficCounts(slots, in: memory)
            if let total {
                try await add(
                    total,
                    as: partKind == .good ? .tested : .all,
                    to: &counts,
                    storage,
                    memory
                )
            }
            try await add(part, as: partKind, to: &counts, storage, memory)
            return counts
        }
        return counts
    }

    private func add(
        _ query: Expression,
        as kind: EventKind,
        to counts: inout TrafficCounts,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws {
        let (slots, step) = (counts.slots, Recording.interval)
        let matrix = try await Self.evaluate(query, in: slots, storage, memory)
        // These functions have results even where no series exists.
        let sampled =
            query.calls([.vector, .absent, .absentOverTime])
            ? try await sampledTimes(in: slots, storage, memory) : nil
        let isRate = total?.calls([.rate, .irate]) == true
        let isInexact =
            query.calls([.rate, .irate, .increase])
            && query.selectors.contains { TrafficMetric($0) == nil }
        for series in matrix {
            var (samples, coverage) = (SampleColumns(), Coverage())
            for (time, value) in zip(series.timestamps, series.values)
            where value.isFinite && sampled?.contains(time) != false {
                samples.append(
                    timestamp: time,
                    value: isRate ? value * Double(step / 1000) : value,
                    start: 0
                )
                coverage.add(time - step...time)
            }
            if sampled != nil, samples.isEmpty { continue }
            if isInexact { counts.doubts.insert(Self.inexact) }
            if !series.histograms.isEmpty
                || series.values.contains(where: { $0 < -1e-6 || $0.isInfinite })
            {
                counts.doubts.insert(
                    "A query gives histograms, or negative or infinite numbers. These are left out."
                )
                samples.values = samples.values.map { max(0, $0) }
            }
            func add(_ samples: SampleColumns, as kind: EventKind) throws {
                let flow = try counts.flow(
                    kind.labels(of: series.labels.setting(Labels.metricName, to: "")),
                    covering: coverage
                )
                try counts.change(flow, .whole) { slots.spread(samples, length: step, into: &$0) }
            }
            try add(samples, as: kind)
            guard total == nil else { continue }
            try add(
                SampleColumns(
                    timestamps: samples.timestamps,
                    values: samples.values.map { _ in 1 }
                ),
                as: .all
            )
            counts.doubts.insert(
                "A ratio does not tell the number of events, so each five minutes count as one event."
            )
        }
    }

    /// The ends of the intervals in which any selector has samples.
    private func sampledTimes(
        in slots: Slots,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> Set<Int64> {
        var times: Set<Int64> = []
        for selector in try sources().map(\.selectorText).distinctByBytes() {
            let query = try Parser.parse(
                "count(last_over_time(\(selector)[5m]))",
                features: .standard
            )
            for series in try await Self.evaluate(query, in: slots, storage, memory) {
                times.formUnion(series.timestamps)
            }
        }
        return times
    }

    private static func evaluate(
        _ query: Expression,
        in slots: Slots,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [QueryResult.ResultSeries] {
        // The last window ends with the range, so that alerts see the newest samples.
        let (end, step) = (slots.range.upperBound, Recording.interval)
        let steps = QueryParameters(
            start: end - (slots.range.length - 1) / step * step,
            end: end,
            step: step
        )
        let result = try await storage.evaluate(
            try QueryPlan(expression: query, text: query.description, parameters: steps),
            memory: memory
        )
        guard case .matrix(let matrix) = result.value else { return [] }
        return matrix
    }
}

extension Expression {
    /// Whether the expression calls any of the functions.
    fileprivate func calls(_ functions: [Function]) -> Bool {
        contains {
            if case .call(let call) = $0 { functions.contains(call.function) } else { false }
        }
    }
}
