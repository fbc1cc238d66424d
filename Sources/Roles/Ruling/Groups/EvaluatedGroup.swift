/// A rule group and how its evaluation goes, for answers of the API.
public struct EvaluatedGroup: Sendable {
    /// The name of its file, or the namespace in the configuration API.
    public var namespace: String
    public var group: RuleGroup
    /// The evaluation state, adapted to the current rules of the group.
    public var state: GroupState
    /// The evaluation interval in milliseconds.
    public var interval: Int64

    public init(namespace: String, group: RuleGroup, state: GroupState, interval: Int64) {
        self.namespace = namespace
        self.group = group
        self.state = state
        self.interval = interval
    }

    /// Removes rules with their states.
    ///
    /// - Parameter isKept: Takes the position of a rule.
    public mutating func keepRules(where isKept: (Int) -> Bool) {
        let kept = group.rules.indices.filter(isKept)
        group.rules = kept.map { group.rules[$0] }
        state.rules = kept.map { state.rules[$0] }
    }
}
