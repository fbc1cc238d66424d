import ClusterInterface
import MetricsModel

@testable import Ruling

let minute: Int64 = 60_000

/// Returns an alert as a rule would send it; times are in minutes.
///
/// - Parameter taken: The status in the alert's stored receipt for the webhook `hook`; nil for no receipt.
func alert(
    _ instance: Int,
    of rule: String = "Down",
    since start: Int64 = 0,
    at time: Int64 = 0,
    isResolved: Bool = false,
    isNew: Bool = false,
    taken: WebhookReceipt.Status? = .nothing
) -> AlertNotification {
    let labels: Labels = ["alertname": rule, "instance": "\(instance)"]
    var receipt = WebhookReceipt(webhook: "hook")
    receipt.status = taken ?? .nothing
    return AlertNotification(
        labels: TextMap(labels),
        annotations: [:],
        isResolved: isResolved,
        startsAt: start * minute,
        endsAt: (isResolved ? time : time + 4) * minute,
        generatorURL: "",
        isNew: isNew,
        receipts: taken == nil ? [] : [receipt],
        ownLabels: labels
    )
}

extension RuleGroupKey {
    static let example = RuleGroupKey(tenant: .anonymous, namespace: "n", name: "g")

    static func example(of tenant: String) throws -> RuleGroupKey {
        RuleGroupKey(tenant: try TenantID(tenant), namespace: "n", name: "g")
    }
}

extension AlertBatch {
    /// The `instance` label of each alert, such as `1` for a firing alert and `2 ends` for a resolved one.
    var instances: [String] {
        alerts.map { ($0.labels["instance"] ?? "") + ($0.isResolved ? " ends" : "") }
    }
}

extension ReceiverQueue {
    mutating func add(_ alerts: AlertNotification...) { add(alerts, of: .example) }

    /// Delivers all batches successfully at minute `time`, and returns the `instances` of each batch.
    mutating func drain(at time: Int64 = 0) -> [[String]] {
        var batches: [[String]] = []
        while let batch = batch(atMost: QueueLimits.maximumBatchSize, at: time * minute) {
            finish(batch, .taken, at: time * minute)
            batches.append(batch.instances)
        }
        return batches
    }
}
