internal import MetricsModel

/// Which events are counted.
struct TrafficSelection: Sendable {
    let kind: MetricKind
    let measure: Measure
    /// For the labels of a ``Flow``.
    var matchers: [LabelMatcher] = []
    /// Matchers for the labels of stored series, which only save reading those that cannot count.
    var seriesMatchers: [LabelMatcher] = []

    /// Lists of matchers that together find the stored series of any of its metrics, each series once.
    func storedMatchers() throws -> [[LabelMatcher]] {
        try kind.storedMatchers(for: matchers).map { $0 + seriesMatchers }
    }

    /// The selectors of all stored series that it counts.
    func sources() throws -> [[LabelMatcher]] {
        try storedMatchers().flatMap { matchers in
            kind.metrics(of: measure).map { [.metric($0.name)] + matchers }
        }
    }
}
