internal import MetricsModel
internal import PromQL

/// The time spans in which an instrument has samples, with its first and last values.
struct Lifetime {
    /// Two consecutive samples with a long gap, a staleness marker or a reset between them.
    struct Interruption {
        let span: ClosedRange<Int64>
        let before: Double
        let after: Double
        /// The event rate just after the interruption, computed like ``Lifetime/firstRate``.
        let rate: Double
        /// Whether it is longer than ``CounterReading/longestPause``.
        let isLong: Bool
        let hasMarker: Bool
        /// Whether the second sample has a new start timestamp that lies between the times of the two samples.
        let hasNewStart: Bool
        /// Whether the counter is known to have increased at the last sample before the interruption.
        let wasGrowing: Bool

        var isReset: Bool { after < before }
        var isRestart: Bool { isReset || hasNewStart }
        var middle: Int64 { span.lowerBound + span.length / 2 }
    }

    /// The span from the first to the last sample of each run without a long gap; never empty.
    private(set) var runs: [ClosedRange<Int64>] = []
    private(set) var interruptions: [Interruption] = []
    /// The gaps that deletions have left, each from the sample before the deleted ones to the sample after them.
    ///
    /// If the deleted samples came before the first remaining sample, the gap runs from the end of the deleted span to
    /// that sample.
    private(set) var deletedGaps: [ClosedRange<Int64>] = []
    /// The spans between two samples in which a scrape is missing; empty until ``findPauses(in:_:)`` is called.
    private(set) var pauses = Coverage()
    /// The scrape interval in milliseconds; nil if there are no two consecutive samples to measure it.
    let interval: Int64?
    let firstValue: Double
    let lastValue: Double
    /// The time of the last sample whose value differs from the one before it; `.min` if there is none.
    private(set) var lastChange = Int64.min
    /// Whether a staleness marker shows that the series has ended.
    let endsWithMarker: Bool
    /// The highest mean rate from the first sample to any of the next nine, in events per millisecond.
    let firstRate: Double

    /// The bytes of memory charged for each run and interruption, including the per-target data derived from them.
    private static let size = (run: 64, interruption: 160)

    /// - Parameter deleted: The time spans in which samples of the instrument were deleted.
    init?(
        _ reading: CounterReading,
        deleted: Coverage = Coverage(),
        in memory: MemoryAccount
    ) throws {
        let points = reading.points
        guard let first = points.first else { return nil }
        try memory.charge(Self.size.run)
        var start = first.time
        for index in points.indices.dropFirst() {
            let (before, after) = (points[index - 1], points[index])
            if after.value != before.value { lastChange = after.time }
            let isLong = reading.beginsRun(index)
            let hasNewStart =
                after.start != before.start && before.time < after.start && after.start < after.time
            guard isLong || hasNewStart || after.followsMarker || after.value < before.value else {
                continue
            }
            try memory.charge(Self.size.interruption + (isLong ? Self.size.run : 0))
            if isLong { runs.append(exchange(&start, with: after.time)...before.time) }
            interruptions.append(
                Interruption(
                    span: before.time...after.time,
                    before: before.value,
                    after: after.value,
                    rate: Self.initialRate(of: points[index...]),
                    isLong: isLong,
                    hasMarker: after.followsMarker,
                    hasNewStart: hasNewStart,
                    wasGrowing: index > 1 && !before.followsOmitted
                        && points[index - 2].value < before.value
                )
            )
        }
        runs.append(start...points[points.count - 1].time)
        (interval, firstValue, lastValue) = (
            reading.interval, first.value, points[points.count - 1].value
        )
        endsWithMarker = reading.lastMarker > points[points.count - 1].time
        firstRate = Self.initialRate(of: points[...])
        if !deleted.isEmpty { try addGaps(of: reading, in: deleted, memory) }
    }

    var start: Int64 { runs[0].lowerBound }

    /// The time from the first to the last sample.
    var span: ClosedRange<Int64> { start...runs[runs.count - 1].upperBound }

    /// The spans between the interruptions, each with its last value.
    var segments: [(span: ClosedRange<Int64>, last: Double)] {
        let ends =
            interruptions.map { ($0.span.lowerBound, $0.before) } + [(span.upperBound, lastValue)]
        return zip([start] + interruptions.map(\.span.upperBound), ends).map { ($0...$1.0, $1.1) }
    }

    /// The time spans whose events are included in the samples, or will be included in the next scrape.
    ///
    /// - Parameter usual: The scrape interval to assume if the series' own is unknown.
    func coverage(interval usual: Int64) -> Coverage {
        var coverage = Coverage()
        let interval = interval ?? usual
        for run in runs {
            coverage.add(run.lowerBound - interval...run.upperBound + interval * 3 / 2)
        }
        return coverage
    }

    mutating func findPauses(in reading: CounterReading, _ memory: MemoryAccount) throws {
        guard let interval else { return }
        for (before, after) in zip(reading.points, reading.points.dropFirst())
        where after.time - before.time > interval * 3 / 2 && !after.followsOmitted {
            try memory.charge(Self.size.run)
            pauses.add(before.time...after.time)
        }
    }

    private mutating func addGaps(
        of reading: CounterReading,
        in deleted: Coverage,
        _ memory: MemoryAccount
    ) throws {
        let points = reading.points
        try memory.charge(Self.size.run * (deleted.spans.count + runs.count))
        // Look for a short gap only at the end of each deleted span. Samples inside the span do not end the gap,
        // because they were written again after the deletion.
        for end in deleted.spans.lazy.map(\.upperBound) {
            let next = points.partitioningIndex(where: { $0.time > end })
            if next == 0 {
                if end >= start - CounterReading.longestPause { deletedGaps.append(end...start) }
            } else if next < points.count, !points[next].followsOmitted {
                let gap = points[next - 1].time...points[next].time
                if gap.length > (interval ?? 0) * 3 / 2 { deletedGaps.append(gap) }
            }
        }
        deletedGaps += interruptions.filter(\.isLong).map(\.span).filter {
            deleted.overlaps($0.lowerBound + 1...$0.upperBound - 1)
        }
    }

    private static func initialRate(of points: ArraySlice<CounterReading.Point>) -> Double {
        let first = points[points.startIndex]
        return points.prefix(10).reduce(0) {
            max($0, ($1.value - first.value) / Double(max(1, $1.time - first.time)))
        }
    }
}
