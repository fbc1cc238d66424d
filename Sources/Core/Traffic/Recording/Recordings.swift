internal import MetricsModel
internal import PromQL

/// Reads the recorded counts of a mesh; `docs/design/services.md` has their form.
struct Recordings: Sendable {
    let storage: any TrafficStorage

    /// Each sample has the events of so many milliseconds before it.
    static let interval = 5 * Slots.minute
    static let measures: [Measure] = [
        .requests, .connections, .failedConnections, .tcpBytes, .durations, .durationSum,
    ]
    /// This metric has a sample at the end of each hour that is recorded in full.
    static let hoursName = "engram:recorded:hours"
    /// This metric has a sample at the end of each hour whose counts may be wrong, and the reason in a label.
    static let doubts = (name: "engram:recorded:doubts", label: "text")
    static let passLabel = "pass"
    /// The labels for the bounds of a ``Bucket``; `le` would say that buckets are cumulative.
    static let boundLabels = (lower: "above", upper: "up_to")

    static func name(of measure: Measure) -> String { "engram:recorded:" + measure.rawValue }

    /// The parts of a range that are read from recordings, in their order.
    func times(
        of selection: TrafficSelection,
        within range: ClosedRange<Int64>
    ) async throws -> [ClosedRange<Int64>] {
        guard storage.isWholeTenant, selection.kind == .istio,
            Self.measures.contains(selection.measure)
        else { return [] }
        var recorded = Coverage()
        let ends = TimeRange(start: range.lowerBound + 1, end: range.upperBound + Slots.hour)
        let first = try await hours(of: .first, in: ends)
        let second = try await hours(of: .second, in: ends)
        // Until the second pass, only the series as sent have the late samples.
        let provisional = first.suffix(Int(RecordingPass.second.delay / Slots.hour) + 1).filter {
            $0 > second.last ?? .min
        }
        var lastEnd = Int64.max
        for end in provisional where try await isSentInFull(selection.measure, hourUntil: end) {
            lastEnd = end - Slots.hour
            break
        }
        for end in first + second where end <= lastEnd {
            recorded.add((end - Slots.hour...end).clamped(to: range))
        }
        return recorded.spans
    }

    /// Whether Istio's series begin before an hour, or together with the recordings; otherwise retention has cut them.
    private func isSentInFull(_ measure: Measure, hourUntil end: Int64) async throws -> Bool {
        let start = end - 2 * Slots.hour
        guard try await storage.hasSamples(of: [measure], in: start...end) else { return false }
        var time = end - Slots.hour
        while time < end, try await !storage.hasSamples(of: [measure], in: start...time) {
            time += Self.interval
        }
        if time == end - Slots.hour { return true }
        return try await storage.values(
            of: Labels.metricName,
            matching: [.metric(Self.name(of: measure))],
            in: TimeRange(start: start, end: time - Self.interval)
        ).isEmpty
    }

    /// The ends of the hours that a pass has recorded.
    func hours(of pass: RecordingPass, in range: TimeRange) async throws -> [Int64] {
        let matchers = [
            .metric(Self.hoursName), LabelMatcher(name: Self.passLabel, equals: pass.rawValue),
        ]
        let source = try await storage.series(
            matchers,
            in: range,
            use: nil,
            memory: storage.memory.part()
        )
        var columns = SampleColumns()
        if source.count > 0 { try source.read(0, into: &columns) }
        return columns.timestamps.filter { range.contains($0) && $0.isMultiple(of: Slots.hour) }
    }

    func count(
        _ selection: TrafficSelection,
        _ slots: Slots,
        _ memory: MemoryAccount
    ) async throws -> TrafficCounts {
        let range = TimeRange(
            start: slots.range.lowerBound + 1,
            end: slots.range.upperBound + Self.interval
        )
        let source = try await storage.series(
            [.metric(Self.name(of: selection.measure))] + selection.matchers,
            in: range,
            use: nil,
            memory: memory
        )
        let doubts = selection.measure == .requests ? try await doubts(in: slots.range) : []
        return try await storage.compute { check in
            var (counts, columns) = (TrafficCounts(slots, in: memory), SampleColumns())
            let names = LabelNameSet(Flow.labelNames)
            (counts.interval, counts.doubts) = (Self.interval, doubts)
            for series in 0..<source.count {
                try check()
                try source.read(series, into: &columns)
                let (labels, coverage) = (
                    source.labels(at: series), Self.coverage(columns.timestamps, in: range)
                )
                guard !coverage.isEmpty, let bucket = Self.bucket(labels) else { continue }
                counts.sampled.add(coverage)
                let flow = try counts.flow(labels.keeping(names), covering: coverage)
                try counts.change(flow, bucket) {
                    Self.spread(columns, in: range, over: slots.edges, into: &$0)
                }
            }
            return counts
        }
    }

    private func doubts(in range: ClosedRange<Int64>) async throws -> Set<ByteString> {
        let ends = TimeRange(start: range.lowerBound + 1, end: range.upperBound + Slots.hour)
        let texts = try await storage.values(
            of: Self.doubts.label,
            matching: [.metric(Self.doubts.name)],
            in: ends
        )
        return Set(texts.prefix(20).map { ByteString($0) })
    }

    private static func bucket(_ labels: Labels) -> Bucket? {
        guard let upper = labels.value(of: boundLabels.upper) else { return .whole }
        guard let lower = Double(labels.first(of: boundLabels.lower)), let upper = Double(upper),
            0 <= lower, lower <= upper
        else { return nil }
        return Bucket(lower: lower, upper: upper)
    }

    private static func coverage(_ times: [Int64], in range: TimeRange) -> Coverage {
        var (coverage, run) = (Coverage(), ClosedRange<Int64>?.none)
        for time in times where range.contains(time) {
            if let last = run, time - last.upperBound > CounterReading.longestPause {
                coverage.add(last)
                run = nil
            }
            run = (run?.lowerBound ?? time - interval)...time
        }
        if let run { coverage.add(run) }
        return coverage
    }

    /// A sample whose interval has an edge inside is divided by time.
    private static func spread(
        _ columns: SampleColumns,
        in range: TimeRange,
        over edges: [Int64],
        into row: inout [Double]
    ) {
        var slot = 0
        for (end, value) in zip(columns.timestamps, columns.values)
        where range.contains(end) && value > 0 {
            let start = end - interval
            while edges[slot + 1] <= start { slot += 1 }
            guard start < edges[slot] || end > edges[slot + 1] else {
                row[slot] += value
                continue
            }
            for slot in (slot..<row.count).prefix(while: { edges[$0] < end }) {
                row[slot] +=
                    value * Double(min(end, edges[slot + 1]) - max(start, edges[slot]))
                    / Double(interval)
            }
        }
    }
}
