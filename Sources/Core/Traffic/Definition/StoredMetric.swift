internal import MetricsModel

/// A metric from which a measure is counted.
struct StoredMetric: Sendable {
    /// The meaning of the sample values, unless the series has `__temporality__="delta"`.
    enum Form {
        case counter
        /// A sum of counters, which decreases without a full reset when a pod disappears.
        case sumOfCounters
        /// Events per second.
        case rate
        case delta
    }

    let name: String
    var form = Form.counter
    /// The divisor that converts the metric's bucket bounds or sums to seconds.
    var unit = 1.0
    /// If not empty, replaces the flow's operation; metrics with different operations are added up.
    var operation = ""
    /// Whether the metric counts only failures.
    ///
    /// The accompanying metric of all requests includes these failures, but reports every request as a success. The
    /// failures must therefore be subtracted from the successes.
    var isFailedPart = false

    /// Returns the native histogram `name`, and the classic `_bucket`, `_sum` or `_count` metric for the measure.
    static func histogram(_ name: String, unit: Double = 1, for measure: Measure) -> [StoredMetric]
    {
        let suffix = measure.hasBuckets ? "_bucket" : measure == .durationSum ? "_sum" : "_count"
        return [
            StoredMetric(name: name, unit: unit), StoredMetric(name: name + suffix, unit: unit),
        ]
    }
}

/// The flow that one stored series counts, and the information needed to compare the series with other reporters.
struct SeriesReport: Sendable {
    var flow: Flow
    /// The labels that identify the caller and callee.
    ///
    /// Series with the same edge but a different ``rank`` report the same requests.
    var edge: Labels
    /// The position of this series' reporter in the order of preference, in which lower ranks come first.
    ///
    /// Among the series of an edge, those with the lowest rank count in full. Higher ranks add only the events that the
    /// lower ranks lack; see ``EdgeActivity``.
    var rank = 0
    /// Other edges under which series of a higher rank may report the same requests.
    ///
    /// An alias omits the called workload or the caller's cluster, because series of a higher rank may lack these
    /// labels.
    var aliases: [Labels] = []
    /// A warning that says why the requests of this series may be counted wrongly.
    var doubt: String?
}
