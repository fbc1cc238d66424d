internal import MetricsModel
internal import PromQL

/// The times for which the samples of one or more reporters include all events; see ``EdgeActivity``.
struct ReportedTimes {
    /// The bytes of memory charged for each span of ``coverage``, including an entry of `firstFailures`.
    static let bytesPerSpan = 64

    /// The time spans in which no request is missing from the reporters' samples.
    ///
    /// Each span is widened by one scrape interval at both ends, because reporters are scraped at different times.
    private(set) var coverage = Coverage()
    /// The failures in the first sample of each series and in each sample after a reset, by timestamp.
    ///
    /// They may have happened long before that sample, at a time that ``coverage`` does not include.
    private var firstFailures: [Int64: Double] = [:]

    /// Adds the samples of one series.
    ///
    /// - Parameters:
    ///   - reach: The longest scrape interval of the edge's reporters, in milliseconds.
    ///   - failures: Returns the number of failures in a step.
    mutating func add(
        _ growth: Growth,
        of reading: CounterReading,
        reach: Int64,
        in memory: MemoryAccount,
        failures: (Growth.Step) -> Double
    ) throws {
        let isCumulative = growth.form != .delta && growth.form != .rate
        var run: ClosedRange<Int64>?
        func endRun() throws {
            guard let ended = run.take() else { return }
            try memory.charge(Self.bytesPerSpan)
            coverage.add(ended.lowerBound - reach...ended.upperBound + max(0, reach - 1))
        }
        _ = try growth.forEachSample(of: reading) { step in
            let time = step.point.time
            let isComplete =
                isCumulative
                ? step.base != nil
                : time - step.start <= CounterReading.longestPause || step.point.followsOmitted
            if !isComplete || run?.upperBound != step.start { try endRun() }
            run = (run?.lowerBound ?? (isComplete ? step.start : time))...time
            if isCumulative, !isComplete { firstFailures[time, default: 0] += failures(step) }
        }
        try endRun()
    }

    mutating func add(_ other: ReportedTimes) {
        coverage.add(other.coverage)
        firstFailures.merge(other.firstFailures, uniquingKeysWith: +)
    }

    /// For each of the ascending `gaps` in ``coverage``, the failures that the first scrape after the gap reports.
    func failures(after gaps: [ClosedRange<Int64>], reach: Int64) -> [Double] {
        var sums = gaps.map { _ in 0.0 }
        for (time, amount) in firstFailures.sorted(by: <) {
            let index = gaps.partitioningIndex(where: { $0.upperBound >= time }) - 1
            if index >= 0, time < gaps[index].upperBound + 2 * reach { sums[index] += amount }
        }
        return sums
    }
}
