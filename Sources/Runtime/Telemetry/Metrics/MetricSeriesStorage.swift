/// The live values of one series; ``MetricFamily/Series`` is a snapshot of them.
protocol MetricSeriesStorage: AnyObject, Sendable {
    /// The lines of this series now.
    func lines(labels: [MetricLabel]) -> [MetricFamily.Series]
}
