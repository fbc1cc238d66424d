internal import ConfigurationText
package import Logging
package import Telemetry

/// Logs, and the metrics that `engram` stores about itself.
package struct TelemetrySettings: Sendable, Equatable {
    package var logLevel = Logger.Level.info
    package var logFormat = LogFormat.text
    /// The interval of self-monitoring; 0 turns it off.
    package var selfMonitoringInterval = Duration.seconds(15)
    package var selfMonitoringTenant = "anonymous"

    static let keys = [
        ConfigurationKey(
            "telemetry.logLevel",
            \.telemetry.logLevel,
            .choice,
            "The lowest level of messages that are logged."
        ),
        ConfigurationKey(
            "telemetry.logFormat",
            \.telemetry.logFormat,
            .choice,
            "`json` writes one JSON object per line, `text` is for terminals. Logs go to standard error."
        ),
        ConfigurationKey(
            "telemetry.selfMonitoringInterval",
            \.telemetry.selfMonitoringInterval,
            .duration(.zero...Duration.seconds(3600)),
            for: [.engram],
            """
            How often `engram` stores its own metrics, so that even a new installation has data to query; 0 turns this \
            off.
            """
        ),
        ConfigurationKey(
            "telemetry.selfMonitoringTenant",
            \.telemetry.selfMonitoringTenant,
            .tenant,
            for: [.engram],
            "The tenant in which `engram` stores its own metrics."
        ),
    ]
}
