internal import ClusterInterface
internal import MetricsModel
internal import Telemetry

extension LimitUsage {
    /// The fraction of the limit that is used, as one series of a gauge.
    var series: MetricFamily.Series {
        MetricFamily.Series(
            labels: [MetricLabel("limit", limit), MetricLabel("tenant", tenant.name)],
            value: .double(ratio)
        )
    }
}
