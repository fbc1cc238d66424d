internal import Assembly
internal import ConfigurationText
internal import CoreMetrics
internal import Limits
package import Logging
internal import Machine
internal import PrometheusAPI
package import Settings
internal import Telemetry
internal import TraceSending

/// The logger, the metrics and the tracer of the process; create it once, before anything that uses them.
package struct ProcessTelemetry: Sendable {
    let registry: PrometheusMetricsRegistry
    package let logger: Logger
    /// The tracer; nil if tracing is off.
    let tracer: ProcessTracer?

    package init(_ configuration: LoadedConfiguration) {
        let settings = configuration.settings.telemetry
        ServiceLogHandler.bootstrap(format: settings.logFormat, level: settings.logLevel)
        registry = PrometheusMetricsRegistry()
        registry.addCollector(ProcessMetrics.collect)
        registry.addCollector(ProcessMetrics.buildInformation(version: BuildInformation.version))
        MetricsSystem.bootstrap(registry)
        logger = Logger(label: configuration.executable.name)
        let tracing = configuration.settings.tracing
        tracer = tracing.endpoint == nil ? nil : ProcessTracer(tracing.sampling)
        tracer?.bootstrap()
    }

    /// The service that sends the traces; nil if tracing is off.
    func spanSender(_ configuration: LoadedConfiguration) -> SpanSender? {
        guard let tracer else { return nil }
        let process = [
            NamedText("service.name", configuration.executable.name),
            NamedText("service.version", BuildInformation.version),
            NamedText("service.instance.id", configuration.settings.roles.instanceID),
        ]
        return SpanSender(
            configuration.settings.tracing,
            tracer: tracer,
            process: process,
            logger: logger
        )
    }

    /// The sources of `/metrics`, `/ready`, `/config` and `/runtime_config`.
    func operations(
        _ configuration: LoadedConfiguration,
        limits: LimitsInForce,
        readiness: Readiness
    ) -> OperationsAPI.Sources {
        let registry = registry
        var sources = OperationsAPI.Sources(
            metrics: { registry.render() },
            readiness: { readiness.report() },
            configuration: { shown, withNamesOfCortex in
                let values =
                    switch shown {
                    case .inForce: configuration.inForce
                    case .differences: configuration.changes
                    case .defaults: configuration.defaults
                    }
                return withNamesOfCortex ? values.cortexYAML : values.yaml
            },
            overrides: { shown, withNamesOfCortex in
                let names: LimitNames = withNamesOfCortex ? .cortex : .own
                return switch shown {
                case .inForce: limits.overrides.yaml(names: names)
                case .differences: limits.overrides.yaml(onlyDifferences: true, names: names)
                case .defaults: limits.overrides.defaultsYAML(names: names)
                }
            }
        )
        // Offer the OpenMetrics format only if tracing is on. Its only benefit for scrapers is exemplars, which come
        // from traces.
        if tracer != nil { sources.openMetrics = { OpenMetricsText.render(registry.families()) } }
        return sources
    }
}
