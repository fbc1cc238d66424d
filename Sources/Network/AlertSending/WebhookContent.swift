internal import JSONCoding
internal import PromQL
internal import Ruling

/// A message of Alertmanager's webhooks, version 4.
struct WebhookContent {
    let message: WebhookQueue.Message
    let externalURL: String

    var json: JSON {
        let alerts = message.alerts
        return [
            "alerts": alerts.map(Self.json),
            "commonAnnotations": Self.common(alerts.map(\.annotations)),
            "commonLabels": Self.common(alerts.map(\.labels)),
            "externalURL": externalURL,
            "groupKey": groupKey,
            "groupLabels": ["alertname": message.rule] as JSON,
            "receiver": "engram",
            "status": Self.status(isResolved: alerts.allSatisfy(\.isResolved)),
            "truncatedAlerts": message.truncatedCount,
            "version": "4",
        ]
    }

    /// The same in all messages about a rule of a tenant.
    private var groupKey: String {
        "{tenant=\(QuotedText.quote(message.tenant))}:{alertname=\(QuotedText.quote(message.rule))}"
    }

    private static func json(_ alert: AlertNotification) -> JSON {
        [
            "annotations": alert.annotations,
            // The year 1 while the alert fires.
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
