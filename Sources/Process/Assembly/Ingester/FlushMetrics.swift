internal import Ingestion
internal import MetricsModel
internal import Telemetry

/// The metrics that show how long flushes have been failing, and why.
enum FlushMetrics {
    /// The maximum number of characters in the `error` label.
    private static let maximumErrorLength = 300

    /// Returns the metrics of failing flushes.
    ///
    /// The error message is a label of a separate metric, because it may change with each attempt. On the main metric,
    /// each change would create a new series and so restart any alert on that metric.
    static func families(_ failing: FailingFlushes?) -> [MetricFamily] {
        let since = MetricFamily(
            name: "engram_ingester_flushes_failing_since_timestamp_seconds",
            help: "Time of the first failure of flushes that still fail; 0 if none fails.",
            kind: .gauge,
            series: [.init(value: .double(Double(failing?.since ?? 0) / 1000))]
        )
        guard let failing else { return [since] }
        let labels = [
            MetricLabel("error", String(failing.cause.prefix(maximumErrorLength))),
            MetricLabel("tenant", failing.tenant.name),
        ]
        let error = MetricFamily(
            name: "engram_ingester_flush_error_info",
            help:
                "The last error of the flushes that have failed longest, with their tenant; absent if none fails.",
            kind: .gauge,
            series: [.init(labels: labels, value: .integer(1))]
        )
        return [since, error]
    }
}
