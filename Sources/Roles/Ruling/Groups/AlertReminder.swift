internal import MetricsModel

/// Repeats the firing alerts of a group that no evaluation has sent in time, before Alertmanager considers them
/// resolved.
///
/// Times are milliseconds since the Unix epoch.
struct AlertReminder: Sendable {
    /// How late an evaluation may be before its alerts are sent without it.
    private static let tolerance: Int64 = 5000
    /// How long alerts that have already expired in Alertmanager are held back, so that evaluations can catch up first.
    private static let catchUpTime = BacklogWait.patience + 30_000

    /// Whether the previous process may have left alerts unsent.
    private var isTakenOver = false
    /// The earliest time at which firing alerts are sent.
    private var quietUntil: Int64 = 0

    init() {}

    /// Creates the reminder of a group that another process has evaluated until now.
    init(takingOver state: GroupState, at now: Int64, _ settings: RulingSettings) {
        isTakenOver = true
        // If the state is old, its alerts may have ended long ago, so hold them back instead of paging again.
        let isOld = now - (state.lastSlot ?? now) > 4 * settings.resendDelay
        if isOld { quietUntil = now + Self.catchUpTime }
    }

    mutating func takeDue(
        of group: RuleGroup,
        _ state: GroupState,
        _ tenant: TenantID,
        at now: Int64,
        _ settings: RulingSettings
    ) -> [AlertNotification] {
        defer { isTakenOver = false }
        // The second condition is for a clock that was set back.
        let isQuiet = now < quietUntil && quietUntil - now <= Self.catchUpTime
        guard isTakenOver || !isQuiet else { return [] }
        let interval = group.interval ?? settings.evaluationInterval
        let overdue = now - settings.resendDelay - interval - Self.tolerance
        var notifications: [AlertNotification] = []
        for (rule, state) in zip(group.rules, state.rules) {
            let earlier = isTakenOver ? state.alerts.undelivered ?? [] : []
            let due =
                earlier
                + state.alerts.alerts.filter { alert in
                    switch alert.state {
                    case .pending: false
                    case .firing:
                        !isQuiet && (isTakenOver || alert.sentAt ?? alert.startsAt < overdue)
                    case .inactive: isTakenOver
                    }
                }
            notifications += settings.notifications(due, of: rule, in: group, tenant, at: now)
        }
        if notifications.contains(where: { !$0.isResolved }) {
            quietUntil = now + settings.resendDelay
        }
        return notifications
    }
}
