internal import ClusterInterface
internal import MetricsModel
internal import Ruling

/// Passes the alerts of a tenant to its own Alertmanagers if it has any, and otherwise to those that all tenants share.
struct AlertmanagerChoice: AlertSink {
    let common: [any AlertSink]
    let own: [TenantID: [any AlertSink]]

    func send(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        (own[group.tenant] ?? common).send(alerts, of: group)
    }

    func forget(_ groups: Set<RuleGroupKey>) {
        common.forget(groups)
        for tenant in Set(groups.map(\.tenant)) { own[tenant]?.forget(groups) }
    }

    func takeReceipts() -> [AlertReceipt] { [] }

    func deliveryError(of tenant: TenantID) -> String? {
        (own[tenant] ?? common).deliveryError(of: tenant)
    }
}
