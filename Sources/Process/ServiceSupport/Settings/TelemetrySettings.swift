public import Logging

/// Logs, and the metrics that `engram` stores about itself.
public struct TelemetrySettings: Sendable, Equatable {
    public var logLevel = Logger.Level.info
    public var logFormat = LogFormat.text
    /// 0 turns it off.
    public var selfMonitoringInterval = Duration.seconds(15)
    public var selfMonitoringTenant = "anonymous"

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
            How often `engram` stores its own metrics, so that a first query finds data; 0 turns this off.
            """
        ),
        ConfigurationKey(
            "telemetry.selfMonitoringTenant",
            \.telemetry.selfMonitoringTenant,
            .tenant,
            for: [.engram],
            "The tenant that gets the metrics of `engram` itself."
        ),
    ]
}
