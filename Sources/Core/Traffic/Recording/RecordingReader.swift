internal import MetricsModel
internal import PromQL

/// Reads the series of a ``Recording``.
struct RecordingReader: Sendable {
    let recording: Recording
    let storage: any TrafficStorage

    /// The length in milliseconds of the newest part of a recording; for that part, readers prefer the raw series.
    ///
    /// Late samples are common in that part, and the recording includes them only after they have been flushed.
    private static let provisionalTime = 26 * Slots.hour
    /// The maximum number of recorded warnings that one read returns.
    private static let maximumDoubts = 20

    /// Counts the `recorded` spans from the recording, and the rest of the slots with `countRest`.
    ///
    /// - Parameter recorded: The result of ``times(within:)``.
    func count(
        _ recorded: [ClosedRange<Int64>],
        of slots: Slots,
        matching matchers: [LabelMatcher] = [],
        otherwise countRest: (Slots) async throws -> TrafficCounts
    ) async throws -> TrafficCounts {
        guard !recorded.isEmpty else { return try await countRest(slots) }
        var (counts, start) = (TrafficCounts(slots, in: storage.memory), slots.range.lowerBound)
        for span in recorded + [slots.range.upperBound...slots.range.upperBound] {
            if start < span.lowerBound {
                try counts.add(try await countRest(slots.cut(to: start...span.lowerBound)))
            }
            try await counts.addInParts(span, from: storage) {
                try await count($0, matching: matchers, $1)
            }
            start = span.upperBound
        }
        if try await RecordingCheck(reader: self).mayBeOutdated(recorded) {
            counts.addDoubt(
                "Samples of this time were imported or have changed. The numbers may be too high or too low until the recordings are updated."
            )
        }
        return counts
    }

    /// The parts of a range that are read from the recording, in their order.
    func times(within range: ClosedRange<Int64>) async throws -> [ClosedRange<Int64>] {
        guard storage.isWholeTenant else { return [] }
        var ends = try await samples(
            of: Recording.hoursName,
            in: range.lowerBound...range.upperBound + Self.provisionalTime + Slots.hour
        )
        .filter { $0.value > 0 && $0.key.isMultiple(of: Slots.hour) }.keys.sorted()
        guard let newest = ends.last else { return [] }
        ends.removeAll { $0 - Slots.hour >= range.upperBound }
        if let first = try await firstSentHour(
            among: ends.filter { $0 > newest - Self.provisionalTime }
        ) {
            ends.removeAll { $0 >= first }
        }
        let start = try await earliestTime(inStepsOf: Recording.interval, near: range)
        var recorded = Coverage()
        for end in ends where min(end, range.upperBound) > start {
            recorded.add((max(start, end - Slots.hour)...end).clamped(to: range))
        }
        return recorded.spans
    }

    /// Returns the deletions and retention cutoffs that may have removed source samples in `span` or shortly before it.
    func removals(around span: ClosedRange<Int64>) async throws -> Removals {
        var removals = try await storage.removals(
            of: recording.sources,
            in: TimeRange(
                after: span.lowerBound - recording.lookback - Slots.hour...span.upperBound
            )
        )
        removals.lookback = recording.lookback
        return removals
    }

    /// The earliest timestamp that a recorded sample can have without being refused by distributors or removed by
    /// retention.
    ///
    /// The result is rounded up to a multiple of `step`. If the exact time is before `span`, any earlier time may be
    /// returned instead.
    func earliestTime(inStepsOf step: Int64, near span: ClosedRange<Int64>) async throws -> Int64 {
        let keptFrom = try await ownRemovals(in: span).keptFrom
        // Distributors refuse samples from before the year 2000, so those times cannot be recorded, even if an import
        // has stored source samples for them.
        return (max(CalendarDate.year2000, keptFrom) + step - 1).roundedDown(to: step)
    }

    /// Returns the ranges in `span` in which a deletion removed the recorded counts but not their source samples.
    func deletedCounts(
        in span: ClosedRange<Int64>,
        besides ofSources: Removals
    ) async throws -> [TimeRange] {
        try await ownRemovals(in: span).deleted.filter { !ofSources.deleted.contains($0) }
    }

    private func ownRemovals(in span: ClosedRange<Int64>) async throws -> Removals {
        try await storage.removals(
            of: [recording.selector(recording.metric)],
            in: TimeRange(after: span)
        )
    }

    /// Finds the first hour for which readers can use the raw series instead of the recording, and returns its end.
    ///
    /// The raw series must still have all recorded samples of that hour and of the later hours in `ends`. The result is
    /// nil if there is no such hour, or if the raw series have ended.
    private func firstSentHour(among ends: [Int64]) async throws -> Int64? {
        guard let first = ends.first, let last = ends.last else { return nil }
        let removals = try await removals(around: first - Slots.hour...last)
        // If a round ran long after the last recorded hour and recorded nothing newer, the source series have ended. No
        // late samples are expected then, so the recording is used for all hours.
        guard
            try await !storage.hasSamples(
                [recording.selector(Recording.roundsName)],
                in: last + Self.provisionalTime...1 << 60
            )
        else { return nil }
        for end in ends where !removals.concern(end - Slots.hour...last) {
            if try await isSentInFull(hourUntil: end) { return end }
        }
        return nil
    }

    /// Whether the raw series still have all their samples in the hour that ends at `end`.
    ///
    /// This is true if the raw samples begin before that hour, or at the same time as the recorded counts. If the
    /// recorded counts begin earlier, retention has removed the first raw samples.
    private func isSentInFull(hourUntil end: Int64) async throws -> Bool {
        let (start, sources) = (end - 2 * Slots.hour, recording.sources)
        guard try await storage.hasSamples(sources, in: start...end) else { return false }
        var time = end - Slots.hour
        while time < end, try await !storage.hasSamples(sources, in: start...time) {
            time += Recording.interval
        }
        if time == end - Slots.hour { return true }
        return try await !storage.hasSamples(
            [recording.selector(recording.metric)],
            in: start...time - Recording.interval - 1
        )
    }

    /// Returns, for each timestamp in `span`, the highest value among the recording's series of `metric`.
    ///
    /// The span excludes its start and includes its end.
    func samples(
        of metric: String,
        matching matchers: [LabelMatcher] = [],
        in span: ClosedRange<Int64>
    ) async throws -> [Int64: Double] {
        let (range, memory) = (TimeRange(after: span), storage.memory.part())
        let source = try await storage.series(
            recording.selector(metric) + matchers,
            in: range,
            use: nil,
            memory: memory
        )
        guard source.count > 0 else { return [:] }
        return try await storage.compute { check in
            var (highest, columns) = ([Int64: Double](), SampleColumns())
            for series in 0..<source.count {
                try check()
                try source.read(series, into: &columns)
                try memory.charge(48 * columns.count)
                for (time, value) in zip(columns.timestamps, columns.values)
                where range.contains(time) {
                    highest[time] = max(highest[time] ?? -Double.greatestFiniteMagnitude, value)
                }
            }
            return highest
        }
    }

    /// Returns the recorded counts, summed over all passes, including the hours that a pass has not completed.
    ///
    /// See ``Recording/passLabel``.
    func count(
        _ slots: Slots,
        matching matchers: [LabelMatcher] = [],
        _ memory: MemoryAccount
    ) async throws -> TrafficCounts {
        let range = TimeRange(
            start: slots.range.lowerBound + 1,
            end: slots.range.upperBound + Recording.interval
        )
        let source = try await storage.series(
            recording.selector(recording.metric) + matchers,
            in: range,
            use: nil,
            memory: memory
        )
        let doubts = try await doubts(in: slots.range)
        let bounds =
            recording.hasBuckets ? [Recording.boundLabels.lower, Recording.boundLabels.upper] : []
        let ownNames = LabelNameSet(
            [Labels.metricName, Recording.idLabel, Recording.passLabel] + bounds
        )
        return try await storage.compute { check in
            var (counts, columns) = (TrafficCounts(slots, in: memory), SampleColumns())
            counts.interval = Recording.interval
            for doubt in doubts { counts.addDoubt(doubt) }
            for series in 0..<source.count {
                try check()
                try source.read(series, into: &columns)
                let (labels, coverage) = (
                    source.labels(at: series), Coverage(intervalEnds: columns.timestamps, in: range)
                )
                guard !coverage.isEmpty,
                    let bucket = recording.hasBuckets ? Self.bucket(labels) : .whole
                else { continue }
                counts.sampled.add(coverage)
                let flow = try counts.flow(labels.dropping(ownNames), covering: coverage)
                try counts.change(flow, bucket) {
                    slots.spread(columns, length: Recording.interval, into: &$0)
                }
            }
            return counts
        }
    }

    /// Returns the warnings that were recorded for the hours in a range.
    ///
    /// A warning is omitted if its hour has since been recorded again from more source samples, without that warning.
    private func doubts(in range: ClosedRange<Int64>) async throws -> Set<ByteString> {
        let (ends, (name, label)) = (
            range.lowerBound...range.upperBound + Slots.hour - 1, Recording.doubts
        )
        let (times, memory) = (TimeRange(after: ends), storage.memory.part())
        defer { withExtendedLifetime(memory) {} }
        let source = try await storage.series(
            recording.selector(name),
            in: times,
            use: nil,
            memory: memory
        )
        guard source.count > 0 else { return [] }
        let hours = try await samples(of: Recording.hoursName, in: ends)
        return try await storage.compute { check in
            var (doubts, columns) = (Set<ByteString>(), SampleColumns())
            for series in 0..<source.count {
                try check()
                try source.read(series, into: &columns)
                if zip(columns.timestamps, columns.values).contains(where: {
                    times.contains($0) && $1 >= hours[$0] ?? 0
                }) {
                    let text = ByteString(source.labels(at: series).first(of: label))
                    guard doubts.count < Self.maximumDoubts || doubts.contains(text) else {
                        return doubts.union(["This time has further warnings, which are not shown."]
                        )
                    }
                    doubts.insert(text)
                }
            }
            return doubts
        }
    }

    private static func bucket(_ labels: Labels) -> Bucket? {
        guard let lower = Double(labels.first(of: Recording.boundLabels.lower)),
            let upper = Double(labels.first(of: Recording.boundLabels.upper)),
            0 <= lower, lower <= upper
        else { return nil }
        return Bucket(lower: lower, upper: upper)
    }
}
