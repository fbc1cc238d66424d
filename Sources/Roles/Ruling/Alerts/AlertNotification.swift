internal import MetricsModel

/// An alert as it is sent.
///
/// Times are milliseconds since the Unix epoch.
package struct AlertNotification: Sendable, Equatable {
    package var labels: TextMap
    package var annotations: TextMap
    package var isResolved: Bool
    package var startsAt: Int64
    /// When the alert was resolved or, for a firing alert, when it expires unless it is sent again.
    package var endsAt: Int64
    /// The URL of the page that shows the rule's expression.
    package var generatorURL: String
    /// Whether the alert is queued for delivery for the first time.
    var isNew: Bool
    /// The delivery receipts of webhooks, as far as the ruler knows them.
    var receipts: [WebhookReceipt]
    /// The labels that identify the alert within its rule.
    var ownLabels: Labels

    /// The approximate size in bytes in a queue, without `generatorURL`, which all alerts of a rule share.
    var size: Int {
        labels.size + annotations.size + ownLabels.key.count
            + LargeTexts.sizeOfEntry * (labels.count + annotations.count + 8)
    }

    /// The hash of the labels that identifies the alert in Alertmanager's messages: FNV-1a as 16 hexadecimal digits.
    package var fingerprint: String {
        var hash: UInt64 = 0xCBF2_9ce4_8422_2325
        for (name, value) in labels.pairs {
            for byte in Array(name.utf8) + [0xFF] + Array(value.utf8) + [0xFF] {
                hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3
            }
        }
        let digits = String(hash, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
