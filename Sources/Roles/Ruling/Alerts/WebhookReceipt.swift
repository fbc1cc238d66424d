internal import ClusterInterface
internal import MetricsModel

/// Records which state of an alert a webhook has accepted.
///
/// It is stored with the alert, so that no process sends that state again.
struct WebhookReceipt: Sendable, Equatable, Codable {
    /// The delivery states, in the order in which a webhook goes through them.
    enum Status: Int, Sendable, Codable {
        case nothing
        case firing
        case resolved
    }

    /// The webhook that this receipt belongs to, which is one of ``RulingSettings/webhooks``.
    var webhook: String
    var status = Status.nothing
    /// When the webhook last accepted the alert, in milliseconds since the Unix epoch.
    var takenAt: Int64 = 0

    init(webhook: String) { self.webhook = webhook }

    func isNewer(than other: WebhookReceipt) -> Bool {
        (status.rawValue, takenAt) > (other.status.rawValue, other.takenAt)
    }
}

/// A webhook's receipt that has yet to be recorded in the state of its alert.
package struct AlertReceipt: Sendable {
    let group: RuleGroupKey
    let labels: Labels
    let startsAt: Int64
    let receipt: WebhookReceipt

    init(_ receipt: WebhookReceipt, for alert: AlertNotification, of group: RuleGroupKey) {
        self.group = group
        labels = alert.ownLabels
        startsAt = alert.startsAt
        self.receipt = receipt
    }
}
