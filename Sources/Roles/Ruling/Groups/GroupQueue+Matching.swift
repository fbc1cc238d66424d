internal import ClusterInterface
internal import MetricsModel

/// Lets the ruler match a group's rule states with the group's current rules without holding the queue's lock.
///
/// The queue hands out a copy of the states as a ``RuleMatching``, and later accepts the result.
extension GroupQueue {
    /// The groups that wait for ``finishMatching(_:)``.
    var groupsToMatch: [RuleGroupKey] { entries.compactMap { $1.isMatched ? nil : $0 } }

    /// - Returns: nil if the group needs no matching.
    func matching(of key: RuleGroupKey) -> RuleMatching? {
        guard let entry = entries[key], !entry.isMatched else { return nil }
        return RuleMatching(key, entry)
    }

    /// Accepts the result of ``RuleMatching/adapt()``; if it is out of date, the group goes on waiting.
    mutating func finishMatching(_ matching: RuleMatching) {
        guard var entry = entries[matching.key], !entry.isMatched, matching.applies(to: entry)
        else { return }
        entry.state.rules = matching.result.rules
        entry.state.abandoned += matching.result.abandoned
        entry.state.departed += matching.result.departed
        entry.noteMatched()
        if !running.contains(matching.key) { entry.applyReceipts() }
        entries[matching.key] = entry
    }

    /// The tenants whose groups wait for ``finishTakeOver(_:)``.
    var tenantsWithNewAlerts: [TenantID] {
        Set(entries.filter(\.value.awaitsAlerts).map(\.key.tenant)).sorted()
    }

    /// Whether a group of the tenant waits for ``finishTakeOver(_:)``.
    func awaitsAlerts(of tenant: TenantID) -> Bool {
        entries.contains { $0.key.tenant == tenant && $0.value.awaitsAlerts }
    }

    /// Returns a ``RuleMatching`` for each of the tenant's groups that wait for ``finishTakeOver(_:)``.
    ///
    /// These groups have new alerting rules. A new rule may have moved from another group, and then takes over the
    /// alerts that it had there.
    func takeOvers(of tenant: TenantID) -> [RuleMatching] {
        entries.filter { $0.key.tenant == tenant && $0.value.awaitsAlerts }
            .map { RuleMatching($0.key, $0.value) }
    }

    /// Accepts the result of ``RuleMatching/takeOver(_:)``; if it is out of date, the group goes on waiting.
    mutating func finishTakeOver(_ matching: RuleMatching) {
        guard var entry = entries[matching.key], entry.awaitsAlerts, matching.applies(to: entry)
        else { return }
        entry.state.rules = matching.result.rules
        entry.summarizeRules()
        entry.awaitsAlerts = false
        entries[matching.key] = entry
    }

    /// Lets new alerting rules start without the alerts that they may have had in other groups.
    mutating func skipTakeOvers() {
        for (key, entry) in entries where entry.awaitsAlerts { entries[key]?.awaitsAlerts = false }
    }
}
