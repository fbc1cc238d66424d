internal import MetricsModel

/// Resends a group's firing alerts if no evaluation has sent them in time, so that Alertmanager does not consider them
/// resolved.
///
/// Times are milliseconds since the Unix epoch.
struct AlertReminder: Sendable {
    /// How many milliseconds an evaluation may be late before the reminder resends the group's alerts.
    private static let tolerance: Int64 = 5000
    /// How long the reminder holds back alerts that may already have expired in Alertmanager, in milliseconds.
    ///
    /// The delay lets the group's evaluations catch up first.
    private static let catchUpTime = BacklogWait.patience + 30_000

    /// Whether the group was just taken over from another process, which may have left alerts unsent.
    private var isTakenOver = false
    /// The earliest time at which firing alerts are sent.
    private var quietUntil: Int64 = 0

    init() {}

    /// Creates the reminder of a group that another process has evaluated until now.
    init(takingOver state: GroupState, at now: Int64, _ settings: RulingSettings) {
        isTakenOver = true
        // If the last evaluation is old, the alerts in the state may have ended long ago. Hold them back, so that
        // nobody is paged again for them.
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
        // Ignore `quietUntil` if it is more than `catchUpTime` ahead, which means that the clock was set back.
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
