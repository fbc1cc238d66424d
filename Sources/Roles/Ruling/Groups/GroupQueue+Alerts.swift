internal import ClusterInterface
internal import MetricsModel

/// What happens to the alerts and states of groups between their evaluations.
extension GroupQueue {
    /// The alerts that have to be resent because no evaluation has sent them in time.
    ///
    /// - Parameter isHeld: Returns whether this worker currently holds the given partition.
    mutating func takeReminders(
        at now: Int64,
        if isHeld: (HeldPartition) -> Bool
    ) -> [(group: RuleGroupKey, alerts: [AlertNotification])] {
        var reminders: [(group: RuleGroupKey, alerts: [AlertNotification])] = []
        for (key, var entry) in entries
        where entry.isMatched && entry.state.hasAlerts && isHeld(entry.partition) {
            let alerts = entry.reminder.takeDue(
                of: entry.group,
                entry.state,
                key.tenant,
                at: now,
                settings
            )
            entries[key]?.reminder = entry.reminder
            if !alerts.isEmpty { reminders.append((key, alerts)) }
        }
        return reminders.sorted { $0.group < $1.group }
    }

    /// Resolves the alerts of removed rules whose last evaluation was more than four times `resendDelay` ago.
    ///
    /// Alertmanager lets an alert expire after the same period if the alert is not sent again. (It keeps the alert for
    /// longer if the group's interval is longer than `resendDelay`.)
    mutating func takeEndsOfDeparted(
        at now: Int64,
        if isHeld: (HeldPartition) -> Bool
    ) -> [(group: RuleGroupKey, alerts: [AlertNotification])] {
        var ends: [(group: RuleGroupKey, alerts: [AlertNotification])] = []
        for (key, entry) in entries
        where !entry.state.departed.isEmpty && !running.contains(key) && isHeld(entry.partition) {
            let isOld = { [settings] (rule: DepartedRule) in
                now - rule.lastSlot > 4 * settings.resendDelay
            }
            let old = entry.state.departed.filter(isOld)
            guard !old.isEmpty else { continue }
            entries[key]?.state.departed.removeAll(where: isOld)
            entries[key]?.isUnsaved = true
            ends.append((key, self.ends(of: old, key.tenant, at: now)))
        }
        return ends.sorted { $0.group < $1.group }
    }

    /// Returns the notifications that resolve the firing alerts of removed rules.
    ///
    /// A rule is skipped if it still exists in one of the tenant's groups.
    func ends(of departed: [DepartedRule], _ tenant: TenantID, at now: Int64) -> [AlertNotification]
    {
        let departed = departed.filter { $0.state.alerts.alerts.contains { $0.state == .firing } }
        guard !departed.isEmpty else { return [] }
        let names = Set(departed.map { ByteString($0.state.name) })
        let present = Set(
            groups.filter { $0.key.tenant == tenant }.flatMap(\.value.rules)
                .filter { names.contains(ByteString($0.name)) }.map { RuleState($0).identity }
        )
        return departed.map(\.state).flatMap { state -> [AlertNotification] in
            guard !present.contains(state.identity) else { return [] }
            var alerts = state.alerts.alerts.filter { $0.state == .firing }
            for index in alerts.indices {
                (alerts[index].state, alerts[index].resolvedAt) = (.inactive, now)
            }
            let rule = Rule(kind: .alerting, name: state.name, expression: "")
            return settings.notifications(
                alerts,
                of: rule,
                in: RuleGroup(name: ""),
                tenant,
                at: now
            )
        }
    }

    /// Records the delivery receipts of webhooks.
    mutating func take(_ receipts: [AlertReceipt]) {
        for (key, receipts) in Dictionary(grouping: receipts, by: \.group) {
            entries[key]?.receipts += receipts
            if !running.contains(key) { entries[key]?.applyReceipts() }
        }
    }

    /// Records delivery errors in the states of groups that have alerts.
    mutating func note(deliveryErrors error: (TenantID) -> String?) {
        for (key, entry) in entries where !running.contains(key) {
            let text = entry.state.hasAlerts ? error(key.tenant) : nil
            guard text != entry.state.deliveryError else { continue }
            entries[key]?.state.deliveryError = text
            entries[key]?.isUnsaved = true
        }
    }

    /// The groups whose states are newer than those in the store.
    var unsaved: [RuleGroupKey] { entries.compactMap { $1.isUnsaved ? $0 : nil }.sorted(by: <) }

    /// Returns a state that has to be saved; the group is not evaluated until ``end(_:)`` is called.
    ///
    /// - Returns: nil if the state is already saved, or if an evaluation is under way, which stores the state itself.
    mutating func beginSaving(_ key: RuleGroupKey) -> (state: GroupState, partition: HeldPartition)?
    {
        guard let entry = entries[key], entry.isUnsaved, running.insert(key).inserted else {
            return nil
        }
        return (entry.state, entry.partition)
    }

    mutating func saved(_ key: RuleGroupKey) { entries[key]?.isUnsaved = false }
}

extension GroupState {
    /// Whether any alert is pending, firing or recently resolved.
    fileprivate var hasAlerts: Bool {
        rules.contains { !$0.alerts.alerts.isEmpty || $0.alerts.undelivered != nil }
    }
}
