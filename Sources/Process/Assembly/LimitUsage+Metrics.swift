internal import ClusterInterface
internal import MetricsModel
internal import Telemetry

extension LimitUsage {
    /// The usage as a series of a gauge.
    var series: MetricFamily.Series {
        MetricFamily.Series(
            labels: [MetricLabel("limit", limit), MetricLabel("tenant", tenant.name)],
            value: .double(ratio)
        )
    }
}
