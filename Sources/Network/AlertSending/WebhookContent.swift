internal import PromQL
internal import Ruling

/// A message of Alertmanager's webhooks, version 4.
struct WebhookContent {
    let message: WebhookQueue.Message
    let externalURL: String

    var json: AlertJSON {
        let alerts = message.alerts
        return .object([
            ("alerts", .list(alerts.map(Self.json))),
            ("commonAnnotations", Self.common(alerts.map(\.annotations))),
            ("commonLabels", Self.common(alerts.map(\.labels))),
            ("externalURL", .text(externalURL)),
            ("groupKey", .text(groupKey)),
            ("groupLabels", AlertJSON(["alertname": message.rule])),
            ("receiver", .text("engram")),
            ("status", Self.status(isResolved: alerts.allSatisfy(\.isResolved))),
            ("truncatedAlerts", .number(message.truncatedCount)),
            ("version", .text("4")),
        ])
    }

    /// The same in all messages about a rule of a tenant.
    private var groupKey: String {
        "{tenant=\(QuotedText.quote(message.tenant))}:{alertname=\(QuotedText.quote(message.rule))}"
    }

    private static func json(_ alert: AlertNotification) -> AlertJSON {
        .object([
            ("annotations", AlertJSON(alert.annotations)),
            // The year 1 while the alert fires.
            ("endsAt", .text(AlertText.time(alert.isResolved ? alert.endsAt : nil))),
            ("fingerprint", .text(alert.fingerprint)),
            ("generatorURL", .text(alert.generatorURL)),
            ("labels", AlertJSON(alert.labels)),
            ("startsAt", .text(AlertText.time(alert.startsAt))),
            ("status", status(isResolved: alert.isResolved)),
        ])
    }

    private static func status(isResolved: Bool) -> AlertJSON {
        .text(isResolved ? "resolved" : "firing")
    }

    private static func common(_ texts: [TextMap]) -> AlertJSON {
        AlertJSON(texts.dropFirst().reduce(texts.first ?? [:]) { $0.intersection($1) })
    }
}
