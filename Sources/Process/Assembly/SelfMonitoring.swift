internal import BackgroundWork
package import ClusterInterface
package import Distribution
package import Logging
package import MetricsModel
internal import ServiceLifecycle
package import Telemetry

/// Stores the metrics of the process itself, so that a new user's first query finds data.
package struct SelfMonitoring: Service {
    let writer: TenantWriter
    let registry: PrometheusMetricsRegistry
    let tenant: TenantID
    let instance: String
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger

    /// The number of initial samples that are taken a second apart, so that a new user soon sees a graph.
    private static let quickSamples = 60

    package init(
        writer: TenantWriter,
        registry: PrometheusMetricsRegistry,
        tenant: TenantID,
        instance: String,
        interval: Duration,
        clock: any ProcessClock,
        logger: Logger
    ) {
        self.writer = writer
        self.registry = registry
        self.tenant = tenant
        self.instance = instance
        self.interval = interval
        self.clock = clock
        self.logger = logger
    }

    func run() async throws {
        var (count, last) = (0, Int64.min)
        let job = PeriodicJob(
            every: Self.pause(after: count, interval: interval),
            startsAtOnce: true,
            on: clock
        )
        await job.run {
            let now = clock.wallClock
            await store(at: now, exemplarsAfter: last)
            last = now
            count += 1
        }
    }

    /// - Parameter count: The number of times that the metrics have been stored since the start.
    static func pause(after count: Int, interval: Duration) -> Duration {
        count < quickSamples ? min(interval, .seconds(1)) : interval
    }

    /// - Parameter last: The time of the previous call; exemplars up to that time are already stored.
    private func store(at now: Int64, exemplarsAfter last: Int64) async {
        var series = [self.series("up", [], 1, at: now)]
        var exemplars: [Int: Exemplar] = [:]
        for family in registry.families() {
            for line in family.series {
                if let traced = line.exemplar, traced.time > last, traced.time <= now {
                    exemplars[series.count] = Self.exemplar(traced)
                }
                series.append(
                    self.series(
                        family.name + line.suffix,
                        line.labels,
                        line.value.asDouble,
                        at: now
                    )
                )
            }
        }
        do {
            let answer = try await writer.write(
                series,
                exemplars: exemplars,
                metadata: registry.families().map(Self.metadata),
                of: tenant,
                isFromClient: false
            )
            if let message = answer.message {
                logger.warning("own metrics were refused", metadata: ["error": "\(message)"])
            }
        } catch {
            // Log only at debug level, because a failure is normal while the ingester is still replaying its log.
            logger.debug("own metrics not stored", metadata: ["error": "\(error)"])
        }
    }

    private static func exemplar(_ traced: MetricFamily.TracedValue) -> Exemplar {
        var builder = LabelsBuilder()
        builder.set("trace_id", traced.trace.description)
        return Exemplar(labels: builder.build(), timestamp: traced.time, value: traced.value)
    }

    private static func metadata(of family: MetricFamily) -> MetricMetadata {
        let kind = MetricMetadata.Kind.allCases.first { $0.name == family.kind.rawValue }
        return MetricMetadata(name: family.name, kind: kind ?? .unknown, help: family.help)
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
