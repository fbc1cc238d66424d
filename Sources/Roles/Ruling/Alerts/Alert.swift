package import MetricsModel

/// An alert: one element in the result of an alerting rule.
///
/// Times are milliseconds since the Unix epoch.
package struct Alert: Sendable, Equatable, Codable {
    package enum State: String, Sendable, Codable {
        case pending
        case firing
        /// Resolved; remembered for a while, so that the resolution can be sent again.
        case inactive
    }

    /// The labels that identify the alert within its rule, including `alertname`.
    package var labels: Labels
    package var annotations: TextMap
    /// The value of the alert's element in the rule's result; 0 for a histogram.
    package var value: Double
    package var state: State
    /// The time since which the rule's condition has been true.
    package var activeAt: Int64
    package var firedAt: Int64?
    /// The time since which the condition has been false, while `keep_firing_for` keeps the alert firing.
    package var keepFiringSince: Int64?
    package var resolvedAt: Int64?
    /// When the alert was last queued for delivery.
    package var sentAt: Int64?
    /// The delivery receipt of each webhook that was configured while the alert was firing; nil until the alert fires.
    var receipts: [WebhookReceipt]?
    /// Whether the alert gets a label with the name of its tenant.
    ///
    /// The value is set when the alert begins to fire, and stays fixed until the alert ends. It is true if more than
    /// one tenant has rules at that time; a tenant that had stored rules earlier counts too. The value is ignored if
    /// ``RulingSettings/tenantLabel`` is set, because every alert then gets that label.
    var hasTenantLabel: Bool?

    /// The annotation that says why an alert keeps firing although it is not in its rule's result.
    static let heldAnnotation = "engram_held"

    /// The start time, which distinguishes the alert from earlier ones with the same labels.
    var startsAt: Int64 { firedAt ?? activeAt }

    init(_ draft: AlertDraft, activeAt: Int64) {
        labels = draft.labels
        annotations = draft.annotations
        value = draft.value
        state = .pending
        self.activeAt = activeAt
    }
}

/// An element of a rule's result, after the templates of the rule's labels and annotations have been expanded for it.
struct AlertDraft {
    var labels: Labels
    var annotations: TextMap
    var value: Double
}

/// Why the evaluation of a rule failed.
struct RuleFault: Error, Equatable {
    var message: String
}
