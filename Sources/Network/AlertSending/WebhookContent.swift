internal import JSONCoding
internal import MetricsModel
internal import PromQL
internal import Ruling

/// A message in Alertmanager's webhook format, version 4.
struct WebhookContent {
    let batch: AlertBatch
    let tenant: TenantID
    let externalURL: String

    var json: JSON {
        let alerts = batch.alerts
        return [
            "alerts": alerts.map(Self.json),
            "commonAnnotations": Self.common(alerts.map(\.annotations)),
            "commonLabels": Self.common(alerts.map(\.labels)),
            "externalURL": externalURL,
            "groupKey": groupKey,
            "groupLabels": ["alertname": rule] as JSON,
            "receiver": "engram",
            "status": Self.status(isResolved: alerts.allSatisfy(\.isResolved)),
            "truncatedAlerts": batch.truncatedCount,
            "version": "4",
        ]
    }

    private var rule: String { batch.alerts.first?.labels["alertname"] ?? "" }

    /// A key that is the same in all messages about a rule of a tenant.
    private var groupKey: String {
        "{tenant=\(QuotedText.quote(tenant.name))}:{alertname=\(QuotedText.quote(rule))}"
    }

    private static func json(_ alert: AlertNotification) -> JSON {
        [
            "annotations": alert.annotations,
            // While the alert fires, this is the zero time (the year 1).
            "endsAt": AlertText.time(alert.isResolved ? alert.endsAt : nil),
            "fingerprint": alert.fingerprint,
            "generatorURL": alert.generatorURL,
            "labels": alert.labels,
            "startsAt": AlertText.time(alert.startsAt),
            "status": status(isResolved: alert.isResolved),
        ]
    }

    private static func status(isResolved: Bool) -> String {
        isResolved ? "resolved" : "firing"
    }

    private static func common(_ texts: [TextMap]) -> TextMap {
        texts.dropFirst().reduce(texts.first ?? [:]) { $0.intersection($1) }
    }
}
