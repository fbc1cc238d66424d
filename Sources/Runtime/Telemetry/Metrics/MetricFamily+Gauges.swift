extension MetricFamily {
    /// A gauge with one series.
    package static func gauge(_ name: String, help: String, _ value: Double) -> MetricFamily {
        MetricFamily(name: name, help: help, kind: .gauge, series: [.init(value: .double(value))])
    }

    /// Creates a gauge from series that may be in any order; nil if `series` is empty.
    package static func gauge(_ name: String, help: String, _ series: [Series]) -> MetricFamily? {
        guard !series.isEmpty else { return nil }
        let sorted = series.sorted { $0.labels.lexicographicallyPrecedes($1.labels) }
        return MetricFamily(name: name, help: help, kind: .gauge, series: sorted)
    }
}
