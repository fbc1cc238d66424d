internal import ClusterInterface
internal import Distribution
internal import Ingestion
internal import MetricsModel
internal import ServiceSupport
internal import StorageSchema

/// What operators are told before it hurts.
extension ServiceProcess {
    func watch(_ store: Store) -> StoreWatch {
        StoreWatch(interval: settings.ring.pollInterval, logger: logger) {
            try await store.kind.wallClock()
        }
    }

    /// Adds the metrics of an ingester that are computed at each scrape.
    func addMetrics(of ingester: Ingester) {
        telemetry.registry.addCollector {
            var families = Self.usage("engram_ingester_limit_usage_ratio", ingester.limitUsage)
            families += FlushMetrics.families(ingester.failingFlushes)
            if let time = ingester.unstoredSince {
                families.append(
                    Self.gauge(
                        "engram_ingester_oldest_unstored_timestamp_seconds",
                        Double(time) / 1000
                    )
                )
            }
            let newest = ingester.newestTimes.map { tenant, time in
                MetricFamily.Series(
                    labels: [MetricLabel("tenant", tenant.name)],
                    value: .double(Double(time) / 1000)
                )
            }
            return families + Self.family("engram_ingester_newest_sample_timestamp_seconds", newest)
        }
    }

    /// Adds the metrics of a distributor that are computed at each scrape.
    ///
    /// - Returns: The service that logs what the distributor refuses.
    func addMetrics(of distributor: Distributor) -> RefusedWritesLog {
        let limits = [
            Self.gauge(
                "engram_distributor_in_flight_limit_bytes",
                Double(settings.distributor.maximumInFlightBytes)
            ),
            Self.gauge(
                "engram_distributor_in_flight_limit_requests",
                Double(settings.distributor.maximumInFlightRequests)
            ),
        ]
        telemetry.registry.addCollector {
            limits
                + Self.usage(
                    "engram_distributor_limit_usage_ratio",
                    distributor.limitUsage(now: WallClock.milliseconds())
                )
        }
        return RefusedWritesLog(distributor: distributor, logger: logger)
    }

    /// - Returns: Nothing if no tenant has a limit.
    private static func usage(_ name: String, _ usage: [LimitUsage]) -> [MetricFamily] {
        family(
            name,
            usage.map { usage in
                MetricFamily.Series(
                    labels: [
                        MetricLabel("limit", usage.limit), MetricLabel("tenant", usage.tenant.name),
                    ],
                    value: .double(usage.ratio)
                )
            }
        )
    }

    /// - Returns: Nothing if there are no series.
    private static func family(
        _ name: String,
        _ series: [MetricFamily.Series]
    ) -> [MetricFamily] {
        guard !series.isEmpty else { return [] }
        let sorted = series.sorted { $0.labels.lexicographicallyPrecedes($1.labels) }
        return [MetricFamily(name: name, help: "", kind: .gauge, series: sorted)]
    }

    private static func gauge(_ name: String, _ value: Double) -> MetricFamily {
        MetricFamily(name: name, help: "", kind: .gauge, series: [.init(value: .double(value))])
    }
}
