/// A rule group and its evaluation state, for API responses.
package struct EvaluatedGroup: Sendable {
    /// The name of its file, or the namespace in the configuration API.
    package var namespace: String
    package var group: RuleGroup
    /// The evaluation state, adapted to the current rules of the group.
    package var state: GroupState
    /// The evaluation interval in milliseconds.
    package var interval: Int64

    package init(namespace: String, group: RuleGroup, state: GroupState, interval: Int64) {
        self.namespace = namespace
        self.group = group
        self.state = state
        self.interval = interval
    }

    /// Keeps only the rules for which `isKept` returns true, together with their states.
    ///
    /// - Parameter isKept: Called with the index of each rule.
    package mutating func keepRules(where isKept: (Int) -> Bool) {
        let kept = group.rules.indices.filter(isKept)
        group.rules = kept.map { group.rules[$0] }
        state.rules = kept.map { state.rules[$0] }
    }
}
