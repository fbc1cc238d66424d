internal import MetricsModel

/// A metric from which a measure is counted.
struct StoredMetric: Sendable {
    /// What the samples are, unless their series is marked as one of deltas.
    enum Form {
        case counter
        /// A sum of counters, which falls by a part when a pod goes.
        case sumOfCounters
        /// Events a second.
        case rate
        case delta
    }

    let name: String
    var form = Form.counter
    /// Its bounds or sums are divided by this, for seconds.
    var unit = 1.0
    /// Takes the place of the flow's operation; metrics with different ones are added up.
    var operation = ""
    /// Whether it counts the failed ones among requests that another metric counts as successes.
    var isFailedPart = false

    /// The native histogram with a name, and the part of the classic one that a measure needs.
    static func histogram(_ name: String, unit: Double = 1, for measure: Measure) -> [StoredMetric]
    {
        let suffix = measure.hasBuckets ? "_bucket" : measure == .durationSum ? "_sum" : "_count"
        return [
            StoredMetric(name: name, unit: unit), StoredMetric(name: name + suffix, unit: unit),
        ]
    }
}

/// What one stored series says about a flow.
struct SeriesReport: Sendable {
    var flow: Flow
    /// Series with the same edge and different ranks report the same requests.
    var edge: Labels
    /// The lowest rank of an edge counts, and of the others what it does not explain; see ``EdgeActivity``.
    var rank = 0
    /// The edges under which later ranks report these requests, if they lack the workload or the caller's cluster.
    var aliases: [Labels] = []
    /// Why its requests may be counted wrongly.
    var doubt: String?
}
