internal import MetricsModel

/// Which events are counted.
struct TrafficSelection: Sendable {
    let kind: MetricKind
    let measure: Measure
    /// Matchers for the labels of a ``Flow``.
    var matchers: [LabelMatcher] = []
    /// Matchers for the labels of stored series.
    ///
    /// These matchers are only an optimisation: they avoid reading series that would not be counted anyway.
    var seriesMatchers: [LabelMatcher] = []

    /// Selectors without a metric name that together match each relevant stored series exactly once.
    func storedMatchers() throws -> [[LabelMatcher]] {
        try kind.storedMatchers(for: matchers).map { $0 + seriesMatchers }
    }

    /// The selectors of all stored series from which the selected events are counted.
    func sources() throws -> [[LabelMatcher]] {
        try storedMatchers().flatMap { matchers in
            kind.metrics(of: measure).map { [.metric($0.name)] + matchers }
        }
    }
}
