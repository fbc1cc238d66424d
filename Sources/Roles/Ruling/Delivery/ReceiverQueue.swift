internal import ClusterInterface

/// The alerts of one tenant that one receiver has not accepted yet.
///
/// Alerts stay in the queue while they are sent, and at most one batch is in flight. Times are milliseconds since the
/// Unix epoch.
protocol ReceiverQueue: Sendable {
    /// The kind of receiver as it is named in messages, such as "a webhook".
    var receiver: String { get }
    /// The number of alerts that wait for delivery.
    var count: Int { get }
    /// The size in bytes of all alerts that the queue holds, whether or not they wait for delivery.
    var size: Int { get }
    /// The size in bytes beyond which alerts are dropped.
    var capacity: Int { get set }
    /// Whether the queue holds no alerts at all, not even ones that were already delivered.
    var isEmpty: Bool { get }
    /// The drops and receipts since the caller last cleared the report.
    var report: QueueReport { get set }

    mutating func add(_ alerts: [AlertNotification], of group: RuleGroupKey)

    /// The alerts that have waited longest; nil if none wait.
    func batch(atMost count: Int, at now: Int64) -> AlertBatch?

    /// Records the outcome of the last batch.
    mutating func finish(_ batch: AlertBatch, _ outcome: BatchOutcome, at now: Int64)

    /// See ``AlertSink/forget(_:)``.
    mutating func forget(_ groups: Set<RuleGroupKey>)

    /// Drops alerts that are too old; call it every few seconds.
    mutating func expire(at now: Int64)
}

enum QueueLimits {
    /// The maximum number of bytes of one queue; about 100,000 ordinary alerts.
    static let capacity = 64 << 20
    /// The capacity in bytes that every queue is guaranteed.
    ///
    /// A tenant with few alerts can therefore always send its alerts, no matter how much memory other tenants use.
    static let leastCapacity = 64 << 10
    /// How long an alert may stay queued after it has ended, in milliseconds.
    static let maximumAge: Int64 = 86_400_000
    /// The maximum number of alerts of one request.
    static let maximumBatchSize = 256
}

/// Alerts of one tenant that are sent together.
package struct AlertBatch: Sendable, Equatable {
    package var alerts: [AlertNotification]
    /// For a webhook, the number of the rule's alerts that did not fit into the batch.
    package var truncatedCount = 0
}

enum BatchOutcome {
    case taken
    /// The receiver has rejected the batch permanently.
    case refused
    /// The batch has to be sent again.
    case failed
}

/// Why an alert was dropped instead of delivered; raw values are the `reason` label of the metric.
enum DropReason: String, Sendable, CaseIterable {
    case queueFull = "queue_full"
    case refused
    case expired
    /// The alert ended before delivery, so Alertmanager received it only as resolved.
    case ended

    /// The reason as a clause that follows "because" in a message.
    var text: String {
        switch self {
        case .queueFull: "too many waited"
        case .refused: "they were refused"
        case .expired: "they could not be sent in time"
        case .ended: "they ended before they could be sent"
        }
    }
}

struct QueueReport: Sendable {
    var drops: [DropReason: Int] = [:]
    var receipts: [AlertReceipt] = []

    mutating func drop(_ reason: DropReason) { drops[reason, default: 0] += 1 }
}
