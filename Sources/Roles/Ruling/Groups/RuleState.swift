public import MetricsModel

/// What the evaluation of a rule remembers.
public struct RuleState: Sendable, Equatable, Codable {
    public enum Health: String, Sendable, Codable {
        case unknown
        case good = "ok"
        case failed = "err"
    }

    /// Together with ``name`` and ``labels`` this tells which rule the state belongs to.
    var kind: Rule.Kind
    var name: String
    var labels: TextMap

    public internal(set) var health = Health.unknown
    /// Empty unless the last evaluation failed.
    public internal(set) var lastError = ""
    /// The clock when the last evaluation began, in milliseconds since the Unix epoch; nil before the first one.
    public internal(set) var evaluatedAt: Int64?
    public internal(set) var evaluationSeconds = 0.0
    /// What the last evaluation was computed from.
    public internal(set) var samplesRead = 0
    /// Evaluations that failed since the rule is there.
    public internal(set) var failureCount = 0
    public internal(set) var alerts = AlertList()
    /// nil if the last evaluation found series, or none were needed.
    var missingSeries: MissingSeries?
    /// Whether the last evaluation had no result, so that nothing is known about the alerts.
    var isQueryFailed = false
    /// The series of the last evaluation that succeeded; they get a staleness marker when they end.
    var written: [Labels] = []

    init(_ rule: Rule) {
        kind = rule.kind
        name = rule.name
        labels = TextMap(rule.labels.map { ($0.name, $0.text) })
    }

    func isSameRule(as other: RuleState) -> Bool {
        kind == other.kind && ByteString(name) == ByteString(other.name) && labels == other.labels
    }

    /// Whether the rule is new in its group, and could have had alerts in another one.
    var mayHaveEarlierAlerts: Bool { kind == .alerting && evaluatedAt == nil }
}

/// A rule with alerts that has left its group.
public struct DepartedRule: Sendable, Equatable, Codable {
    var state: RuleState
    /// The last evaluation in its group.
    var lastSlot: Int64
}

/// What the evaluation of a group remembers.
public struct GroupState: Sendable, Equatable, Codable {
    /// The evaluation time of the last evaluation, or the one before the group came, in milliseconds since the Unix epoch.
    public internal(set) var lastSlot: Int64?
    /// The clock when the last evaluation began.
    public internal(set) var evaluatedAt: Int64?
    public internal(set) var evaluationSeconds = 0.0
    /// Evaluations that were late by an interval or more, since the group is there.
    public internal(set) var madeUpCount = 0
    /// Evaluation times that nobody could make up for.
    public internal(set) var missedCount = 0
    /// One for each rule, in the order of the group.
    public internal(set) var rules: [RuleState] = []
    /// Series of rules that are gone; the next evaluation ends them.
    var abandoned: [Labels] = []
    /// Remembered as long as resolved alerts, for the group that the rules are in now.
    var departed: [DepartedRule] = []
    /// nil until a queue has the group, and in the states of earlier releases.
    var standing: GroupStanding?

    public init() {}

    /// Takes over the state of each rule of the group, and gives the others a new one.
    ///
    /// A rule is recognised by its name and labels, so everything else can change, the order too.
    public mutating func adapt(to group: RuleGroup) {
        var old = rules
        rules = group.rules.map { rule in
            let new = RuleState(rule)
            guard let index = old.firstIndex(where: new.isSameRule) else { return new }
            return old.remove(at: index)
        }
        abandoned += old.flatMap(\.written)
        departed += old.filter { !$0.alerts.active.isEmpty }
            .map { DepartedRule(state: $0, lastSlot: lastSlot ?? 0) }
    }

    /// The rules with alerts that have left the group.
    ///
    /// - Parameter group: As it is now; nil if it is gone.
    public func departures(from group: RuleGroup?) -> [DepartedRule] {
        var state = self
        state.adapt(to: group ?? RuleGroup(name: "", rules: []))
        return state.departed
    }

    /// Lets rules that are new in the group go on with the alerts that they had in other groups.
    public mutating func takeOver(_ departed: [DepartedRule]) {
        var departed = departed.sorted { $0.lastSlot > $1.lastSlot }
        for (index, rule) in rules.enumerated() where rule.mayHaveEarlierAlerts {
            let place = departed.firstIndex { $0.state.isSameRule(as: rule) }
            if let place { rules[index] = departed.remove(at: place).state }
        }
    }

    /// All series that the last evaluations wrote.
    public var series: [Labels] { rules.flatMap(\.written) + abandoned }

    /// Shows why the evaluation has to wait.
    public mutating func postpone(because reason: String) {
        for index in rules.indices {
            rules[index].health = .failed
            rules[index].lastError = reason
        }
    }
}
