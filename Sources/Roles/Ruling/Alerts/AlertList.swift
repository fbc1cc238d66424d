internal import ClusterInterface
internal import MetricsModel

/// The alerts of one rule: pending, firing, and lately resolved ones.
public struct AlertList: Sendable, Equatable, Codable {
    /// How long resolved alerts are remembered, in milliseconds.
    static let resolvedRetention: Int64 = 15 * 60_000

    /// Sorted by labels.
    public private(set) var alerts: [Alert] = []

    public init() {}

    /// Pending and firing alerts.
    public var active: [Alert] { alerts.filter { $0.state != .inactive } }

    /// As ``LargeTexts`` counts it.
    var excess: Int { Self.excess(of: alerts) }

    /// Takes the result of an evaluation.
    ///
    /// - Parameters:
    ///   - keepFiringTime: How long alerts go on firing after the condition has ended.
    ///   - limit: The most active alerts; 0 for no limit.
    ///   - room: For the texts of all alerts, also of those that have ended.
    ///   - time: The evaluation time.
    ///   - earlier: Since when alerts have been active that are new here.
    /// - Throws: If two elements have the same labels, or if there are too many or too large alerts. Nothing has
    ///   changed then.
    mutating func update(
        with drafts: [AlertDraft],
        of rule: Rule,
        keepFiringTime: Int64,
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
                guard alert.end(at: time, keeping: keepFiringTime) else { return nil }
            }
            alert.advance(at: time, after: rule.pendingTime)
            return alert
        }
        let count = updated.count { $0.state != .inactive }
        guard limit == 0 || count <= limit else {
            throw RuleFault(message: "exceeded limit of \(limit) with \(count) alerts")
        }
        try room.check(Self.excess(of: updated))
        alerts = updated.sorted { $0.labels < $1.labels }
    }

    private static func excess(of alerts: [Alert]) -> Int {
        alerts.reduce(0) { $0 + LargeTexts.excess($1.labels, $1.annotations) }
    }

    /// The alerts that are due to be sent.
    ///
    /// - Parameter delay: How long after it was sent an alert is sent again, in milliseconds.
    mutating func takeDue(at time: Int64, resendDelay delay: Int64) -> [Alert] {
        for index in alerts.indices where alerts[index].isDue(at: time, resendDelay: delay) {
            alerts[index].sentAt = time
        }
        return alerts.filter { $0.sentAt == time }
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

extension Alert {
    /// The condition no longer holds.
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

    /// Begins to fire after the pending time, and is pending again if that has become longer.
    fileprivate mutating func advance(at time: Int64, after pendingTime: Int64) {
        let isOldEnough = time - activeAt >= pendingTime
        if state == .pending, isOldEnough {
            state = .firing
            firedAt = time
        } else if state == .firing, !isOldEnough {
            state = .pending
            firedAt = nil
        }
    }

    fileprivate func isDue(at time: Int64, resendDelay: Int64) -> Bool {
        guard state != .pending else { return false }
        guard let sentAt else { return true }
        if let resolvedAt, resolvedAt > sentAt { return true }
        return sentAt + resendDelay < time
    }
}
