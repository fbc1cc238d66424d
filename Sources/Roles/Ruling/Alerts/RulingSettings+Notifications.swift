internal import MetricsModel

extension RulingSettings {
    /// The size in bytes up to which a rule's expression is included in an alert's link; a longer expression is left
    /// out.
    ///
    /// The size is limited because a request to a receiver repeats the link for each alert.
    static let maximumLinkedSize = 16 << 10
    /// The name of the label that holds an alert's tenant; used if ``tenantLabel`` is empty.
    package static let standardTenantLabel = "engram_tenant"

    /// Converts the alerts of a rule to the notifications that are sent.
    ///
    /// - Parameter time: The time from which the expiry of firing alerts is computed. A firing alert that is not sent
    ///   again expires after four times the group's interval or four times `resendDelay`, whichever is longer.
    func notifications(
        _ alerts: [Alert],
        of rule: Rule,
        in group: RuleGroup,
        _ tenant: TenantID,
        at time: Int64
    ) -> [AlertNotification] {
        guard !alerts.isEmpty else { return [] }
        let validity = 4 * max(group.interval ?? evaluationInterval, resendDelay)
        let external = externalLabels(tenant).pairs
        let isLinked = rule.expression.utf8.count <= Self.maximumLinkedSize
        let url = externalURL + URLText.graph(isLinked ? rule.expression : "", asTable: true)
        return alerts.map { alert in
            let labels = TextMap(external + TextMap(alert.labels).pairs)
            return AlertNotification(
                labels: tenantLabel(of: alert).map { labels.naming(tenant, by: $0) } ?? labels,
                annotations: alert.annotations,
                isResolved: alert.state == .inactive,
                startsAt: alert.startsAt,
                endsAt: alert.resolvedAt ?? time + validity,
                generatorURL: url,
                isNew: alert.sentAt == nil,
                receipts: alert.receipts ?? [],
                ownLabels: alert.labels
            )
        }
    }

    private func tenantLabel(of alert: Alert) -> String? {
        guard tenantLabel.isEmpty else { return tenantLabel }
        return alert.hasTenantLabel == true ? Self.standardTenantLabel : nil
    }
}

extension TextMap {
    /// Sets the label `name` to the tenant's name.
    ///
    /// If the label already has a different value, that value moves to `exported_NAME`, as in a Prometheus scrape. Two
    /// alerts that differ only in this label thus stay distinct.
    fileprivate func naming(_ tenant: TenantID, by name: String) -> TextMap {
        var added = [(name, tenant.name)]
        if let own = self[name], !own.hasSameBytes(as: tenant.name) {
            var free = name
            while self[free] != nil { free = "exported_" + free }
            added.append((free, own))
        }
        return TextMap(pairs + added)
    }
}
