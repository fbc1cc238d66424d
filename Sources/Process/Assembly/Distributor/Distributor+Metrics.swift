package import Distribution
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
        ]
        return gauges.compactMap(\.self)
    }
}
