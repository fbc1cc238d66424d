internal import MetricsModel
internal import PromQL

/// Finds the buckets of a classic histogram that are missing at some times, because a release of the application has
/// changed the bucket bounds.
struct BucketGaps {
    private let instrument: Instrument
    private let life: Lifetime
    private let times: CountingTimes
    private let memory: MemoryAccount
    /// The samples of the histogram's last bucket, which holds the total count.
    ///
    /// They are read only if another bucket has a gap.
    private var total: CounterReading?

    /// - Parameter life: The lifetime of the histogram's total.
    init(
        of instrument: Instrument,
        _ life: Lifetime,
        _ times: CountingTimes,
        _ memory: MemoryAccount
    ) {
        (self.instrument, self.life, self.times, self.memory) = (instrument, life, times, memory)
    }

    /// Whether a bucket with samples in `span` begins later or ends earlier than the total.
    func isShorterThanTotal(_ span: ClosedRange<Int64>) -> Bool { isShorter(span, than: life.span) }

    /// Whether a bucket with samples in `span` begins earlier or ends later than the total.
    func isLongerThanTotal(_ span: ClosedRange<Int64>) -> Bool { isShorter(life.span, than: span) }

    /// Whether a staleness marker has ended a bucket's series while the histogram's total continues.
    ///
    /// Counting then need not wait for more samples of that bucket.
    func hasEnded(_ bucket: CounterReading) -> Bool {
        guard let last = bucket.points.last?.time else { return false }
        return last < times.slots.range.upperBound && last < bucket.lastMarker
            && bucket.lastMarker <= life.span.upperBound
    }

    /// Whether to warn that the events in the time span `lag` are left out of the count.
    ///
    /// - Parameter lag: The time span at the end of the histogram's samples in which only some of its buckets have
    ///   samples.
    func isUnusualCutoff(_ lag: ClosedRange<Int64>) -> Bool {
        let range = times.slots.range
        guard lag.length > 0, lag.lowerBound < range.upperBound, lag.upperBound > range.lowerBound
        else { return false }
        return !times.mayBeInTransit(lag.upperBound)
            || lag.length > CountingTimes.usualDelay(interval: life.interval ?? 0)
    }

    /// Whether a bucket has a gap in which the total has samples.
    ///
    /// A short gap without a staleness marker or a reset is ignored, because the next sample includes the events of the
    /// gap.
    mutating func hasGap(_ bucket: CounterReading) throws -> Bool {
        guard let interval = life.interval else { return false }
        let points = bucket.points
        for index in points.indices.dropFirst() {
            let (before, after) = (points[index - 1], points[index])
            guard after.time - before.time > interval * 3 / 2, !after.followsOmitted else {
                continue
            }
            let inside = before.time + interval / 2...after.time - interval / 2
            if bucket.beginsRun(index), isInOneRun(before.time...after.time) { return true }
            if bucket.beginsRun(index) || after.followsMarker || after.value < before.value,
                try hasTotal(in: inside)
            {
                return true
            }
        }
        return false
    }

    /// Whether `span` begins later or ends earlier than `other`, by more than a tolerance.
    ///
    /// The tolerance is normally one and a half scrape intervals. It is ``CounterReading/longestPause`` in two cases:
    /// - At the start, if `span` begins before the counted range.
    /// - At the end, if the last samples of `other` may still be in transit.
    private func isShorter(_ span: ClosedRange<Int64>, than other: ClosedRange<Int64>) -> Bool {
        let (range, pause) = (times.slots.range, CounterReading.longestPause)
        let scrape = life.interval.map { $0 * 3 / 2 } ?? pause
        let (lateStart, earlyEnd) = (
            span.lowerBound - other.lowerBound, other.upperBound - span.upperBound
        )
        if lateStart > (span.lowerBound > range.lowerBound ? scrape : pause) { return true }
        return span.upperBound < range.upperBound
            && earlyEnd > (times.mayBeInTransit(other.upperBound) ? pause : scrape)
    }

    /// Whether `span` lies within one run of the histogram's total, so that the total has no gap longer than
    /// ``CounterReading/longestPause`` in it.
    ///
    /// This is decided from the total's lifetime, because a block summary may omit the total's samples in that span.
    private func isInOneRun(_ span: ClosedRange<Int64>) -> Bool {
        let next = life.runs.partitioningIndex(where: { $0.upperBound >= span.upperBound })
        return next < life.runs.count && life.runs[next].lowerBound <= span.lowerBound
    }

    private mutating func hasTotal(in span: ClosedRange<Int64>) throws -> Bool {
        if total == nil {
            var reading = CounterReading(in: memory)
            let replicas = instrument.parts[instrument.parts.count - 1].replicas
            try reading.read(replicas, of: instrument.source, within: times.samples)
            total = reading
        }
        let points = total?.points ?? []
        let next = points.partitioningIndex(where: { $0.time > span.lowerBound })
        return next < points.count && points[next].time < span.upperBound
    }
}
