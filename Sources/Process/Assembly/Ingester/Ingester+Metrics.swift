package import Ingestion
internal import MetricsModel
package import Telemetry

extension Ingester {
    /// The metrics that are computed at each scrape.
    @Sendable package func collectMetrics() -> [MetricFamily] {
        func series(of tenant: TenantID, time: Int64) -> MetricFamily.Series {
            MetricFamily.Series(
                labels: [MetricLabel("tenant", tenant.name)],
                value: .double(Double(time) / 1000)
            )
        }
        let gauges: [MetricFamily?] = [
            .gauge(
                "engram_ingester_limit_usage_ratio",
                help:
                    "Series of a tenant in memory, as a share of the limit for this ingester; 1 is the limit.",
                limitUsage.map(\.series)
            ),
            unstoredSince.map {
                .gauge(
                    "engram_ingester_oldest_unstored_timestamp_seconds",
                    help:
                        "Time since which samples may be in no block yet; absent if all are stored.",
                    Double($0) / 1000
                )
            },
            .gauge(
                "engram_ingester_newest_sample_timestamp_seconds",
                help: "Timestamp of the newest sample of a tenant in memory.",
                newestTimes.map(series)
            ),
            .gauge(
                "engram_ingester_newest_sent_timestamp_seconds",
                help:
                    "Timestamp of the newest sample that a tenant has sent, without the results of its rules.",
                newestSentTimes.map(series)
            ),
        ]
        return gauges.compactMap(\.self) + FlushMetrics.families(failingFlushes)
    }
}
