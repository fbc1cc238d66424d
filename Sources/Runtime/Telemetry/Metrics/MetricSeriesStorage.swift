/// The live values of one series; ``MetricFamily/Series`` is a snapshot of them.
protocol MetricSeriesStorage: AnyObject, Sendable {
    /// Returns the current values as exposition lines.
    func lines(labels: [MetricLabel]) -> [MetricFamily.Series]
}
