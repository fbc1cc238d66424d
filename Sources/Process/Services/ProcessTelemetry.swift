internal import ConfigurationText
internal import CoreMetrics
internal import Limits
package import Logging
internal import Machine
internal import PrometheusAPI
package import Settings
internal import Telemetry

/// The logger and the metrics of the process; create it once, before anything that uses them.
package struct ProcessTelemetry: Sendable {
    let registry: PrometheusMetricsRegistry
    package let logger: Logger

    package init(_ configuration: LoadedConfiguration) {
        let settings = configuration.settings.telemetry
        ServiceLogHandler.bootstrap(format: settings.logFormat, level: settings.logLevel)
        registry = PrometheusMetricsRegistry()
        registry.addCollector(ProcessMetrics.collect)
        registry.addCollector(ProcessMetrics.buildInformation(version: BuildInformation.version))
        MetricsSystem.bootstrap(registry)
        logger = Logger(label: configuration.executable.name)
    }

    /// The sources of `/metrics`, `/ready`, `/config` and `/runtime_config`.
    func operations(
        _ configuration: LoadedConfiguration,
        limits: LimitsInForce,
        readiness: Readiness
    ) -> OperationsAPI.Sources {
        let registry = registry
        return OperationsAPI.Sources(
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
    }
}
