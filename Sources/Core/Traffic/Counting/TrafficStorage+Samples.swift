internal import MetricsModel
internal import PromQL

/// Finds out when selectors have samples; a span excludes its start and includes its end.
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

    /// The start of the first hour with samples, or that of the span if it is later; nil if there are no samples.
    func firstHour(
        of selectors: [[LabelMatcher]],
        in span: ClosedRange<Int64>
    ) async throws -> Int64? {
        var (low, high) = (span.lowerBound.roundedDown(to: Slots.hour), span.upperBound)
        guard span.length > 0 else { return nil }
        if try await hasSamples(selectors, in: (low...low + Slots.hour).clamped(to: span)) {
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

    /// The milliseconds before a time that tell whether a series is new: a day, or up to 32 days if all series have paused.
    func lookback(of selectors: [[LabelMatcher]], before time: Int64) async throws -> Int64 {
        for days: Int64 in [1, 2, 4, 8, 16, 32]
        where try await hasSamples(selectors, in: time - days * Slots.day...time) {
            return days * Slots.day
        }
        return Slots.day
    }

    /// The number of samples in each of some whole hours.
    func sampleCounts(of selectors: [[LabelMatcher]], in hours: Slots) async throws -> [Double] {
        let (range, start) = (TimeRange(after: hours.range), hours.range.lowerBound + 1)
        let edges = SummaryUse.Edges(
            firstEnd: hours.edges[1],
            lastEnd: hours.range.upperBound,
            count: hours.count,
            windowLength: Slots.hour
        )
        var total = [Double](repeating: 0, count: hours.count)
        for matchers in selectors {
            let source = try await series(
                matchers,
                in: range,
                use: edges.map { SummaryUse(edges: [$0], needs: []) },
                memory: memory.part()
            )
            let counts = try await compute { check in
                var (counts, columns, omitted) = (
                    [Double](repeating: 0, count: hours.count), SampleColumns(), [OmittedSamples]()
                )
                func add(_ count: Int, at time: Int64) {
                    if range.contains(time) {
                        counts[Int((time - start) / Slots.hour)] += Double(count)
                    }
                }
                for series in 0..<source.count {
                    try check()
                    try source.read(
                        series,
                        summarizing: .nothing,
                        in: nil,
                        into: &columns,
                        omitted: &omitted
                    )
                    for time in columns.timestamps { add(1, at: time) }
                    for time in columns.histograms.timestamps { add(1, at: time) }
                    for run in omitted { add(run.count, at: run.after + 1) }
                }
                return counts
            }
            total.add(counts)
        }
        return total
    }
}
