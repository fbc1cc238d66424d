package import Distribution
internal import MetricsModel
package import Telemetry

extension Distributor {
    /// The metrics that are computed at each scrape.
    package func collectMetrics(at now: Int64) -> [MetricFamily] {
        recordInFlightBytes()
        let gauges: [MetricFamily?] = [
            .gauge(
                "engram_distributor_in_flight_limit_bytes",
                help: "Bytes of write requests in progress from which on others are refused.",
                Double(settings.maximumInFlightBytes)
            ),
            .gauge(
                "engram_distributor_in_flight_limit_requests",
                help: "Write requests in progress from which on others are refused.",
                Double(settings.maximumInFlightRequests)
            ),
            .gauge(
                "engram_distributor_limit_usage_ratio",
                help:
                    "Samples that a tenant sends in a second, as a share of what this distributor accepts; 1 is the limit.",
                limitUsage(now: now).map(\.series)
            ),
            .gauge(
                "engram_distributor_shared_series",
                help:
                    "1 if several senders of OTLP have written to one series of a tenant in the last 15 minutes.",
                recentSharedSeries(at: now).map {
                    MetricFamily.Series(
                        labels: [
                            MetricLabel("attribute", $0.attribute ?? ""),
                            MetricLabel("senders", $0.isOfJobs ? "jobs" : "concurrent"),
                            MetricLabel("tenant", $0.tenant.name),
                        ],
                        value: .double(1)
                    )
                }
            ),
        ]
        return gauges.compactMap(\.self)
    }
}
