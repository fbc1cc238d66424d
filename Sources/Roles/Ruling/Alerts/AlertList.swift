internal import ClusterInterface
internal import MetricsModel

/// The alerts of one rule: pending, firing, and recently resolved ones.
package struct AlertList: Sendable, Equatable, Codable {
    /// How long resolved alerts are remembered, in milliseconds.
    static let resolvedRetention: Int64 = 15 * 60_000

    /// The maximum number of alerts in ``undelivered``.
    static let maximumUndelivered = 1000

    /// Sorted by labels.
    package private(set) var alerts: [Alert] = []

    /// Alerts that left ``alerts`` before a webhook received their resolution, oldest first; nil if there are none.
    private(set) var undelivered: [Alert]?

    package init() {}

    /// Pending and firing alerts.
    package var active: [Alert] { alerts.filter { $0.state != .inactive } }

    /// The bytes by which the alerts' labels and annotations exceed the free allowance per alert; see ``LargeTexts``.
    var excess: Int { Self.excess(of: alerts) }

    /// Updates the alerts with the result of an evaluation.
    ///
    /// - Parameters:
    ///   - hold: The alerts that keep firing although they are not in the result.
    ///   - limit: The maximum number of active alerts; 0 for no limit.
    ///   - room: The size limit for the texts of all alerts, including resolved ones.
    ///   - time: The evaluation time.
    ///   - earlier: The activation times of alerts that were already active in another group or in a Prometheus server.
    /// - Throws: If two elements have the same labels, or if the alerts are too many or too large. The list is then
    ///   unchanged.
    mutating func update(
        with drafts: [AlertDraft],
        of rule: Rule,
        hold: AlertHold? = nil,
        limit: Int,
        room: LargeTexts.Room,
        at time: Int64,
        earlier: [Labels: Int64] = [:]
    ) throws(RuleFault) {
        var found = Dictionary(alerts.map { ($0.labels, $0) }) { first, _ in first }
        var seen: Set<Labels> = []
        for draft in drafts {
            guard seen.insert(draft.labels).inserted else {
                throw RuleFault(
                    message:
                        "vector contains metrics with the same labelset after applying alert labels"
                )
            }
            if var known = found[draft.labels], known.state != .inactive {
                known.annotations = draft.annotations
                known.value = draft.value
                known.keepFiringSince = nil
                found[draft.labels] = known
            } else {
                let activeAt = min(time, earlier[draft.labels] ?? time)
                found[draft.labels] = Alert(draft, activeAt: activeAt)
            }
        }
        let updated = found.values.compactMap { alert -> Alert? in
            var alert = alert
            if !seen.contains(alert.labels) {
                let reason = alert.state == .firing ? hold?.reason(for: alert.labels) : nil
                alert.note(heldBecause: reason)
                guard reason != nil || alert.end(at: time, keeping: rule.keepFiringTime) else {
                    return nil
                }
            }
            alert.advance(at: time, after: rule.pendingTime)
            return alert
        }
        let count = updated.count { $0.state != .inactive }
        guard limit == 0 || count <= limit else {
            throw RuleFault(message: "exceeded limit of \(limit) with \(count) alerts")
        }
        try room.check(Self.excess(of: updated))
        try room.memory.cover(RuleMemory.size(of: updated))
        keepUndelivered(besides: updated, at: time)
        alerts = updated.sorted { $0.labels < $1.labels }
    }

    private mutating func keepUndelivered(besides kept: [Alert], at time: Int64) {
        var ended = alerts.filter { $0.state == .inactive && $0.awaitsWebhook }
        guard !ended.isEmpty || undelivered != nil else { return }
        let remembered = Set(kept.filter { $0.state == .inactive }.map(\.labels))
        ended.removeAll {
            remembered.contains($0.labels) || LargeTexts.excess($0.labels, $0.annotations) > 0
        }
        let all = ((undelivered ?? []) + ended).filter {
            $0.awaitsWebhook && time - ($0.resolvedAt ?? time) < QueueLimits.maximumAge
        }
        undelivered = all.isEmpty ? nil : all.suffix(Self.maximumUndelivered)
    }

    /// Forgets resolved alerts with these labels.
    mutating func removeResolved(_ labels: Set<Labels>) {
        alerts.removeAll { $0.state == .inactive && labels.contains($0.labels) }
    }

    private static func excess(of alerts: [Alert]) -> Int {
        alerts.reduce(0) { $0 + LargeTexts.excess($1.labels, $1.annotations) }
    }

    /// Whether some firing alert is missing from `drafts`.
    func hasFiringAlert(besides drafts: [AlertDraft]) -> Bool {
        let found = Set(drafts.map(\.labels))
        return alerts.contains { $0.state == .firing && !found.contains($0.labels) }
    }

    /// Prepares firing alerts for sending: gives each a receipt for every webhook, and decides whether it gets the
    /// tenant label.
    mutating func prepareSending(to webhooks: [String], hasSeveralTenants: Bool) {
        for index in alerts.indices where alerts[index].state == .firing {
            let known = alerts[index].receipts ?? []
            alerts[index].receipts = webhooks.map { webhook in
                known.first { $0.webhook == webhook } ?? WebhookReceipt(webhook: webhook)
            }
            // If an alert was already sent but `hasTenantLabel` is nil, an earlier version of Engram has sent it. Such
            // an alert gets no tenant label, so that its labels do not change.
            alerts[index].hasTenantLabel =
                alerts[index].hasTenantLabel ?? (hasSeveralTenants && alerts[index].sentAt == nil)
        }
    }

    /// Marks the alerts that are due as sent, and returns them with their previous `sentAt`.
    ///
    /// - Parameters:
    ///   - delay: How long to wait before an alert is sent again, in milliseconds.
    ///   - isCatchUp: Whether a later evaluation is already due. In that case only the alerts that have just been
    ///     resolved are sent. These cannot wait, because the next evaluation may replace them with new alerts that have
    ///     the same labels.
    mutating func takeDue(at time: Int64, resendDelay delay: Int64, isCatchUp: Bool) -> [Alert] {
        var due: [Alert] = []
        for (index, alert) in alerts.enumerated()
        where isCatchUp ? alert.resolvedAt == time : alert.isDue(at: time, resendDelay: delay) {
            due.append(alert)
            alerts[index].sentAt = time
        }
        return due
    }

    /// Records the delivery receipts of webhooks.
    ///
    /// - Returns: Whether anything has changed.
    mutating func take(_ receipts: [Labels: [AlertReceipt]]) -> Bool {
        var isChanged = false
        for index in alerts.indices where alerts[index].take(receipts) { isChanged = true }
        for index in (undelivered ?? []).indices where undelivered?[index].take(receipts) == true {
            isChanged = true
        }
        return isChanged
    }

    /// The samples of `ALERTS` and `ALERTS_FOR_STATE`.
    func series(at time: Int64) -> [SampledSeries] {
        active.flatMap { alert in
            [
                SampledSeries(
                    labels: alert.labels.setting(Labels.metricName, to: "ALERTS")
                        .setting("alertstate", to: alert.state.rawValue),
                    samples: SampleColumns(timestamps: [time], values: [1])
                ),
                SampledSeries(
                    labels: alert.labels.setting(Labels.metricName, to: "ALERTS_FOR_STATE"),
                    samples: SampleColumns(
                        timestamps: [time],
                        values: [Double(alert.activeAt.flooredSeconds)]
                    )
                ),
            ]
        }
    }
}

/// The alerts of a rule that are kept firing because samples are missing.
struct AlertHold {
    /// The explanation for the recipients of the alert.
    var reason: String
    /// The labels of the held alerts; nil for all firing alerts.
    var alerts: Set<Labels>?

    func reason(for alert: Labels) -> String? { alerts?.contains(alert) ?? true ? reason : nil }
}

extension Alert {
    fileprivate var awaitsWebhook: Bool { receipts?.contains { $0.status != .resolved } ?? false }

    /// - Returns: Whether anything has changed.
    fileprivate mutating func take(_ all: [Labels: [AlertReceipt]]) -> Bool {
        var isChanged = false
        for new in all[labels] ?? [] where new.startsAt == startsAt {
            let place = receipts?.firstIndex {
                $0.webhook == new.receipt.webhook && new.receipt.isNewer(than: $0)
            }
            guard let place else { continue }
            receipts?[place] = new.receipt
            isChanged = true
        }
        return isChanged
    }

    fileprivate mutating func note(heldBecause reason: String?) {
        guard annotations[Self.heldAnnotation] != reason else { return }
        let own = annotations.pairs.filter { $0.0 != Self.heldAnnotation }
        annotations = TextMap(own + (reason.map { [(Self.heldAnnotation, $0)] } ?? []))
    }

    /// Updates an alert whose condition no longer holds.
    ///
    /// - Returns: Whether the alert is still remembered.
    fileprivate mutating func end(at time: Int64, keeping keepFiringTime: Int64) -> Bool {
        switch state {
        case .pending: return false
        case .inactive:
            return time - (resolvedAt ?? time) <= AlertList.resolvedRetention
        case .firing:
            let since = keepFiringSince ?? time
            if time - since < keepFiringTime {
                keepFiringSince = since
            } else {
                state = .inactive
                resolvedAt = time
            }
            return true
        }
    }

    /// Fires a pending alert once it has been active for the rule's `for` duration.
    ///
    /// A firing alert becomes pending again if `for` was raised above the time that it has been active.
    fileprivate mutating func advance(at time: Int64, after pendingTime: Int64) {
        let isOldEnough = time - activeAt >= pendingTime
        if state == .pending, isOldEnough {
            state = .firing
            firedAt = time
        } else if state == .firing, !isOldEnough {
            state = .pending
            (firedAt, receipts) = (nil, nil)
        }
    }

    fileprivate func isDue(at time: Int64, resendDelay: Int64) -> Bool {
        guard state != .pending else { return false }
        guard let sentAt else { return true }
        if let resolvedAt, resolvedAt > sentAt { return true }
        return sentAt + resendDelay < time
    }
}
