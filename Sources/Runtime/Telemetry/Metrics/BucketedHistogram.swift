import CoreMetrics
import Machine
import Synchronization

/// A histogram with fixed buckets.
///
/// It uses a lock instead of atomics, so that each scrape sees a count, sum and buckets that are consistent with each
/// other.
final class BucketedHistogram: MetricSeriesStorage, RecorderHandler, TimerHandler {
    private struct State {
        /// The number of observations in each bucket, not cumulative; the last element counts those above the highest
        /// bound.
        var counts: [Int64]
        var sum = 0.0
        /// The last traced observation of each bucket that has one.
        var exemplars: [Int: MetricFamily.TracedValue] = [:]
    }

    private let bounds: [Double]
    private let state: Mutex<State>

    /// - Parameter bounds: The inclusive upper bounds of the buckets, in ascending order.
    init(bounds: [Double]) {
        self.bounds = bounds
        state = Mutex(State(counts: Array(repeating: 0, count: bounds.count + 1)))
    }

    func record(_ value: Int64) { record(Double(value)) }

    /// Counts one observation; NaN is ignored.
    func record(_ value: Double) {
        guard !value.isNaN else { return }
        let bucket = bounds.firstIndex { value <= $0 } ?? bounds.count
        let exemplar = TraceID.current.map {
            MetricFamily.TracedValue(trace: $0, value: value, time: SystemClock.now())
        }
        state.withLock { state in
            if let exemplar { state.exemplars[bucket] = exemplar }
            state.counts[bucket] += 1
            state.sum += value
        }
    }

    /// Records a duration, converted from nanoseconds to seconds.
    func recordNanoseconds(_ duration: Int64) { record(Double(duration) / 1e9) }

    func lines(labels: [MetricLabel]) -> [MetricFamily.Series] {
        let now = state.withLock { $0 }
        var lines: [MetricFamily.Series] = []
        var total: Int64 = 0
        for (index, count) in now.counts.enumerated() {
            total += count
            let bound = index < bounds.count ? PrometheusText.number(bounds[index]) : "+Inf"
            lines.append(
                MetricFamily.Series(
                    suffix: "_bucket",
                    labels: labels + [MetricLabel("le", bound)],
                    value: .integer(total),
                    exemplar: now.exemplars[index]
                )
            )
        }
        lines.append(.init(suffix: "_sum", labels: labels, value: .double(now.sum)))
        lines.append(.init(suffix: "_count", labels: labels, value: .integer(total)))
        return lines
    }
}
