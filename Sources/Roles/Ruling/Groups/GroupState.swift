package import MetricsModel
internal import Traffic

/// A rule that was removed from its group while it had active alerts.
package struct DepartedRule: Sendable, Equatable, Codable {
    var state: RuleState
    /// The time of the rule's last evaluation in its former group.
    var lastSlot: Int64
}

/// The state that a group keeps between evaluations.
package struct GroupState: Sendable, Equatable, Codable {
    /// The scheduled time of the last evaluation, in milliseconds since the Unix epoch.
    ///
    /// For a new group, it is the last scheduled time before the group was added.
    package internal(set) var lastSlot: Int64?
    /// The wall-clock time when the last evaluation began.
    package internal(set) var evaluatedAt: Int64?
    package internal(set) var evaluationSeconds = 0.0
    /// How many evaluations since the group's creation were late by an interval or more.
    package internal(set) var catchUpCount = 0
    /// The number of missed evaluations that were too old to catch up on.
    package internal(set) var missedCount = 0
    /// The state of each rule, in the order of the group.
    package internal(set) var rules: [RuleState] = []
    /// The series of removed rules; the next evaluation writes staleness markers for them.
    var abandoned: [Labels] = []
    /// The removed rules that had alerts.
    ///
    /// They are kept for a few minutes, so that if a rule has moved to another group, that group can take over the
    /// alerts.
    var departed: [DepartedRule] = []
    /// The group's version and whether the group is suspended.
    ///
    /// It is nil until the group is in a ``GroupQueue``, and in states that earlier releases have stored.
    var standing: GroupStanding?
    /// The timestamp of the tenant's newest sample, and how much it lags; nil until a client has sent a sample.
    var arrival: SampleArrival?
    /// Why alerts of the tenant do not reach a receiver; nil if they do, or if the group has no alerts.
    package internal(set) var deliveryError: String?
    /// The past event counts of the group's objective.
    ///
    /// They are not saved in the store, and are counted again if they are missing.
    var past: ObjectivePast?

    private enum CodingKeys: String, CodingKey {
        case lastSlot, evaluatedAt, evaluationSeconds
        // The old key name is kept for compatibility with stored states.
        case catchUpCount = "madeUpCount"
        case missedCount, rules, abandoned,
            departed, standing, arrival, deliveryError
    }

    package init() {}

    /// Matches the existing rule states to the group's current rules, and creates states for new rules.
    ///
    /// A rule is recognised by its name and labels, so it keeps its state if its other fields or its position change.
    /// Among rules with the same name and labels, those with the same expression and `for` are matched first.
    package mutating func adapt(to group: RuleGroup) {
        let fresh = group.rules.map(RuleState.init)
        // The rules are usually unchanged, for example when a stored state is resumed.
        let isCurrent = rules.elementsEqual(fresh) {
            $0.digest == $1.digest && $0.identity == $1.identity
        }
        guard !isCurrent else { return }
        var pool = RuleStatePool(rules)
        let unchanged = fresh.map { pool.take(unchanged: $0) }
        rules = zip(fresh, unchanged).map { new, known in
            var state = known ?? pool.take(same: new) ?? new
            state.digest = new.digest
            return state
        }
        let old = pool.rest
        abandoned += old.flatMap(\.written)
        departed += old.filter { !$0.alerts.active.isEmpty }
            .map { DepartedRule(state: $0, lastSlot: lastSlot ?? 0) }
    }

    /// The rules that have alerts and are no longer in the group.
    ///
    /// - Parameter group: The current definition; nil if the group was removed.
    package func departures(from group: RuleGroup?) -> [DepartedRule] {
        var state = self
        state.adapt(to: group ?? RuleGroup(name: "", rules: []))
        return state.departed
    }

    /// Lets rules that are new in the group keep the alerts that they had in other groups.
    package mutating func takeOver(_ departed: RuleStatePool) {
        var departed = departed
        for (index, rule) in rules.enumerated() where rule.mayHaveEarlierAlerts {
            rules[index] = departed.take(unchanged: rule) ?? departed.take(same: rule) ?? rule
        }
    }

    /// All series that the last evaluations wrote.
    package var series: [Labels] { rules.flatMap(\.written) + abandoned }

    /// Marks all rules as failed, with the reason for postponing the evaluation as their error.
    package mutating func postpone(because reason: String) {
        for index in rules.indices {
            rules[index].health = .failed
            rules[index].lastError = reason
        }
    }
}
