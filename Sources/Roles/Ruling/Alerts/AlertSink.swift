package import ClusterInterface
package import MetricsModel

/// Accepts alerts from the ruler, and delivers them later.
///
/// The ruler holds its own lock while it calls the sink, so that the states of an alert arrive in order. The sink's
/// methods must therefore not block.
package protocol AlertSink: Sendable {
    func send(_ alerts: [AlertNotification], of group: RuleGroupKey)

    /// Drops the queued alerts of groups that another process has taken over; that process sends them from the stored
    /// state.
    func forget(_ groups: Set<RuleGroupKey>)

    /// The delivery receipts of webhooks since the last call.
    func takeReceipts() -> [AlertReceipt]

    /// Why alerts of a tenant are not being delivered, without details that only operators may see; nil if delivery
    /// works.
    func deliveryError(of tenant: TenantID) -> String?
}

/// Passes alerts on to several sinks.
extension [any AlertSink]: AlertSink {
    package func send(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        for sink in self { sink.send(alerts, of: group) }
    }

    package func forget(_ groups: Set<RuleGroupKey>) { for sink in self { sink.forget(groups) } }

    package func takeReceipts() -> [AlertReceipt] { flatMap { $0.takeReceipts() } }

    package func deliveryError(of tenant: TenantID) -> String? {
        lazy.compactMap { $0.deliveryError(of: tenant) }.first
    }
}
