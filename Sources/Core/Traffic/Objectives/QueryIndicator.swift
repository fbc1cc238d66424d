internal import MetricsModel
internal import PromQL

/// Counts events with any two queries, by evaluating them for each five minutes and adding up the results.
struct QueryIndicator: Sendable {
    /// nil if ``part`` is the share of bad events.
    let total: Expression?
    let part: Expression
    let partKind: EventKind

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
        // The last window ends with the range, so that alerts see the newest samples.
        let end = slots.range.upperBound
        let steps = QueryParameters(
            start: end - (slots.range.length - 1) / step * step,
            end: end,
            step: step
        )
        let result = try await storage.evaluate(
            try QueryPlan(expression: query, text: query.description, parameters: steps),
            memory: memory
        )
        guard case .matrix(let matrix) = result.value else { return }
        let isRate =
            total?.contains {
                if case .call(let call) = $0 {
                    [.rate, .irate].contains(call.function)
                } else {
                    false
                }
            } == true
        for series in matrix {
            var (samples, coverage) = (SampleColumns(), Coverage())
            for (time, value) in zip(series.timestamps, series.values) where value.isFinite {
                samples.append(
                    timestamp: time,
                    value: isRate ? value * Double(step / 1000) : value,
                    start: 0
                )
                coverage.add(time - step...time)
            }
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
}
