package import ClusterInterface
package import Logging
internal import Machine
package import MetricsModel
internal import ServiceLifecycle
package import Telemetry

/// Stores the metrics of the process itself, so that a first query finds something.
package struct SelfMonitoring: Service {
    let writer: any SampleWriter
    let registry: PrometheusMetricsRegistry
    let tenant: TenantID
    let instance: String
    let interval: Duration
    let logger: Logger

    /// The first samples, which are a second apart, so that a new user soon sees a graph.
    private static let quickSamples = 60

    package init(
        writer: any SampleWriter,
        registry: PrometheusMetricsRegistry,
        tenant: TenantID,
        instance: String,
        interval: Duration,
        logger: Logger
    ) {
        self.writer = writer
        self.registry = registry
        self.tenant = tenant
        self.instance = instance
        self.interval = interval
        self.logger = logger
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var count = 0
            repeat {
                await store()
                count += 1
            } while (try? await Task.sleep(for: Self.pause(after: count, interval: interval)))
                != nil
        }
    }

    /// - Parameter count: How often the metrics were stored since the start.
    static func pause(after count: Int, interval: Duration) -> Duration {
        count < quickSamples ? min(interval, .seconds(1)) : interval
    }

    private func store() async {
        let now = SystemClock.now()
        var series = [self.series("up", [], 1, at: now)]
        for (name, labels, value) in registry.samples() {
            series.append(self.series(name, labels, value, at: now))
        }
        do {
            if let message = try await writer.write(series, of: tenant).message {
                logger.warning("own metrics were refused", metadata: ["error": "\(message)"])
            }
        } catch {
            // The ingester may still be replaying its log.
            logger.debug("own metrics not stored", metadata: ["error": "\(error)"])
        }
    }

    private func series(
        _ name: String,
        _ labels: [MetricLabel],
        _ value: Double,
        at time: Int64
    ) -> SampledSeries {
        var builder = LabelsBuilder()
        for label in labels { builder.set(label.name, label.value) }
        builder.set(Labels.metricName, name)
        builder.set("job", "engram")
        builder.set("instance", instance)
        return SampledSeries(
            labels: builder.build(),
            samples: SampleColumns(timestamps: [time], values: [value])
        )
    }
}
