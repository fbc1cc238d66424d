package import MetricsModel
internal import Traffic

/// A rule with alerts that has left its group.
package struct DepartedRule: Sendable, Equatable, Codable {
    var state: RuleState
    /// The last evaluation in its group.
    var lastSlot: Int64
}

/// What the evaluation of a group remembers.
package struct GroupState: Sendable, Equatable, Codable {
    /// The evaluation time of the last evaluation, or the one before the group came, in milliseconds since the Unix epoch.
    package internal(set) var lastSlot: Int64?
    /// The clock when the last evaluation began.
    package internal(set) var evaluatedAt: Int64?
    package internal(set) var evaluationSeconds = 0.0
    /// Evaluations that were late by an interval or more, since the group is there.
    package internal(set) var catchUpCount = 0
    /// Evaluation times that nobody could make up for.
    package internal(set) var missedCount = 0
    /// One for each rule, in the order of the group.
    package internal(set) var rules: [RuleState] = []
    /// Series of rules that are gone; the next evaluation ends them.
    var abandoned: [Labels] = []
    /// Remembered for some minutes, for the group that the rules are in now.
    var departed: [DepartedRule] = []
    /// nil until a queue has the group, and in the states of earlier releases.
    var standing: GroupStanding?
    /// nil until a client has sent a sample for the tenant.
    var arrival: SampleArrival?
    /// Why alerts of the tenant do not reach a receiver; nil if they do, or if the group has none.
    package internal(set) var deliveryError: String?
    /// The older counts of the group's objective; they are not stored, but counted again.
    var past: ObjectivePast?

    private enum CodingKeys: String, CodingKey {
        case lastSlot, evaluatedAt, evaluationSeconds
        // Stored states have this key.
        case catchUpCount = "madeUpCount"
        case missedCount, rules, abandoned,
            departed, standing, arrival, deliveryError
    }

    package init() {}

    /// Takes over the state of each rule of the group, and gives the others a new one.
    ///
    /// A rule is recognised by its name and labels, so everything else can change, the order too. Among rules with
    /// the same name and labels, those with the same expression and `for` find their states first.
    package mutating func adapt(to group: RuleGroup) {
        var old = rules
        let fresh = group.rules.map(RuleState.init)
        func take(_ isMatch: (RuleState) -> Bool) -> RuleState? {
            old.firstIndex(where: isMatch).map { old.remove(at: $0) }
        }
        let unchanged = fresh.map { new in
            take { $0.digest == new.digest && new.isSameRule(as: $0) }
        }
        rules = zip(fresh, unchanged).map { new, known in
            var state = known ?? take(new.isSameRule) ?? new
            state.digest = new.digest
            return state
        }
        abandoned += old.flatMap(\.written)
        departed += old.filter { !$0.alerts.active.isEmpty }
            .map { DepartedRule(state: $0, lastSlot: lastSlot ?? 0) }
    }

    /// The rules with alerts that have left the group.
    ///
    /// - Parameter group: As it is now; nil if it is gone.
    package func departures(from group: RuleGroup?) -> [DepartedRule] {
        var state = self
        state.adapt(to: group ?? RuleGroup(name: "", rules: []))
        return state.departed
    }

    /// Lets rules that are new in the group go on with the alerts that they had in other groups.
    package mutating func takeOver(_ departed: [DepartedRule]) {
        var departed = departed.sorted { $0.lastSlot > $1.lastSlot }
        for (index, rule) in rules.enumerated() where rule.mayHaveEarlierAlerts {
            let candidates = departed.indices.filter { departed[$0].state.isSameRule(as: rule) }
            let place =
                candidates.first { departed[$0].state.digest == rule.digest } ?? candidates.first
            if let place { rules[index] = departed.remove(at: place).state }
        }
    }

    /// All series that the last evaluations wrote.
    package var series: [Labels] { rules.flatMap(\.written) + abandoned }

    /// Shows why the evaluation has to wait.
    package mutating func postpone(because reason: String) {
        for index in rules.indices {
            rules[index].health = .failed
            rules[index].lastError = reason
        }
    }
}
