internal import MetricsModel

/// Which events are counted.
struct TrafficSelection: Sendable {
    let kind: MetricKind
    let measure: Measure
    /// For the labels of a ``Flow``.
    var matchers: [LabelMatcher] = []
}
