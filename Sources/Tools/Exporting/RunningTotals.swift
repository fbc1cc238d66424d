internal import MetricsModel
internal import PromQL
internal import RemoteReading

/// Turns series of deltas into counters, for stores that do not support delta temporality.
struct RunningTotals {
    private var totals: [Labels: SampleValue] = [:]
    /// The number of NaN or infinite deltas, which were dropped because they would corrupt all later totals.
    private(set) var omittedCount = 0

    /// Converts the next deltas of a series to running totals.
    ///
    /// Each counter begins with a sample of value zero. That sample is at the start timestamp of the first delta, or 1
    /// ms before the delta if the start is unknown.
    ///
    /// - Parameter earliest: The earliest allowed time for the zero sample. If the first delta is at exactly this time,
    ///   the delta is moved 1 ms later to make room for the zero sample.
    mutating func convert(_ series: inout HistoryReader.Series, earliest: Int64) {
        let (floats, histograms) = (series.samples, series.samples.histograms)
        var deltas = zip(floats.timestamps, floats.values).map {
            (time: $0, value: SampleValue.float($1))
        }
        deltas += zip(histograms.timestamps, histograms.values).map {
            (time: $0, value: SampleValue.histogram($1))
        }
        let start = floats.startTimestamps.first ?? histograms.startTimestamps.first ?? 0
        var (total, next) = (totals[series.labels], earliest)
        series.samples.removeAll()
        func append(_ value: SampleValue, at time: Int64) {
            let time = max(time, next)
            next = time + 1
            switch value {
            case .float(let value): series.samples.append(timestamp: time, value: value)
            case .histogram(var value):
                value.resetHint = .unknown
                series.samples.histograms.append(timestamp: time, value: value)
            }
        }
        for (time, delta) in deltas.sorted(by: { $0.time < $1.time }) where !delta.endsSeries {
            if case .float(let value) = delta, !value.isFinite {
                omittedCount += 1
                continue
            }
            let sum = total?.adding(delta: delta)
            if sum == nil {
                append(
                    Self.zero(like: delta),
                    at: total == nil && start != 0 ? min(start, time - 1) : time - 1
                )
            }
            total = sum ?? delta
            append(sum ?? delta, at: time)
        }
        totals[series.labels] = total
        // Change the temporality label instead of removing it. Without the label, the series could collide with an
        // ordinary counter that has the same other labels.
        series.labels = series.labels.setting(Labels.temporality, to: "cumulative")
    }

    private static func zero(like value: SampleValue) -> SampleValue {
        guard case .histogram(let model) = value else { return .float(0) }
        return .histogram(
            Histogram(
                schema: model.schema,
                zeroThreshold: model.zeroThreshold,
                customBounds: model.customBounds
            )
        )
    }
}
