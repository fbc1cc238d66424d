internal import CoreMetrics
internal import Synchronization
internal import Telemetry

/// The delivery metrics of a set of receivers: the Alertmanagers behind one URL, or the webhooks of one server.
///
/// All receivers of the set share one label value in these metrics.
package final class DeliveryMetrics: Sendable {
    let sent: Counter
    let failures: Counter
    private let dropped: [DropReason: Counter]
    private let droppedAt: Gauge
    private let waiting: Gauge
    private let failingSinceGauge: Gauge
    private let receivers = Mutex<[ObjectIdentifier: (waiting: Int, failingSince: Int64?)]>([:])

    /// - Parameter name: The label that identifies the receivers in these metrics, as a (name, value) pair.
    package init(_ name: (String, String)) {
        sent = Counter(
            label: "engram_rules_alerts_sent_total",
            help: "Alerts sent, by Alertmanager or webhook; each may be sent many times.",
            dimensions: [name]
        )
        failures = Counter(
            label: "engram_rules_alert_failures_total",
            help: "Requests with alerts that failed, by Alertmanager or webhook.",
            dimensions: [name]
        )
        dropped = DropReason.allCases.reduce(into: [:]) { counters, reason in
            counters[reason] = Counter(
                label: "engram_rules_alerts_dropped_total",
                help: "Alerts that were not delivered, by Alertmanager or webhook and by reason.",
                dimensions: [name, ("reason", reason.rawValue)]
            )
        }
        droppedAt = Gauge(
            label: "engram_rules_alerts_dropped_timestamp_seconds",
            help: "When alerts for an Alertmanager or webhook were last dropped; 0 if none were.",
            dimensions: [name]
        )
        waiting = Gauge(
            label: "engram_rules_alerts_waiting",
            help: "Alerts that wait to be sent, by Alertmanager or webhook.",
            dimensions: [name]
        )
        failingSinceGauge = Gauge(
            label: "engram_rules_alerts_failing_since_timestamp_seconds",
            help:
                "Since when an Alertmanager or webhook takes no alerts of a tenant; 0 while it takes all.",
            dimensions: [name]
        )
        for gauge in [droppedAt, waiting, failingSinceGauge] { gauge.record(0) }
    }

    /// The earliest time since which a receiver has been failing, in milliseconds since the Unix epoch; nil if none is.
    package var failingSince: Int64? {
        receivers.withLock { $0.values.compactMap(\.failingSince).min() }
    }

    func count(dropped count: Int, _ reason: DropReason, at now: Int64) {
        dropped[reason]?.increment(by: count)
        droppedAt.record(Double(now) / 1000)
    }

    /// - Parameter state: The receiver's number of waiting alerts and the time since which it has been failing; nil if
    ///   it was removed.
    func note(_ receiver: AnyObject, _ state: (waiting: Int, failingSince: Int64?)?) {
        let key = ObjectIdentifier(receiver)
        receivers.withLock { receivers in
            receivers[key] = state
            waiting.record(receivers.values.reduce(0) { $0 + $1.waiting })
            failingSinceGauge.record(
                Double(receivers.values.compactMap(\.failingSince).min() ?? 0) / 1000
            )
        }
    }
}
