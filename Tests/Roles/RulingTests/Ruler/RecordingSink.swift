import ClusterInterface
import MetricsModel
import Ruling
import Synchronization

/// Keeps the alerts that a ruler hands over.
final class RecordingSink: AlertSink {
    let sent = Mutex<[AlertNotification]>([])
    let receipts = Mutex<[AlertReceipt]>([])
    let error = Mutex<String?>(nil)

    /// The alerts since the last call.
    func take() -> [AlertNotification] { sent.withLock { exchange(&$0, with: []) } }

    func send(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        sent.withLock { $0 += alerts }
    }

    func forget(_ groups: Set<RuleGroupKey>) {}

    func takeReceipts() -> [AlertReceipt] { receipts.withLock { exchange(&$0, with: []) } }

    func deliveryError(of tenant: TenantID) -> String? { error.withLock { $0 } }
}
