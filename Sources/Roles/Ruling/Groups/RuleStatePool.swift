internal import MetricsModel

/// Rule states that wait to be matched with rules; each state can be taken once.
///
/// The states are indexed, because the ruler matches them under a lock that all tenants share, and a group may have tens
/// of thousands of rules.
package struct RuleStatePool {
    private struct Definition: Hashable {
        let identity: RuleState.Identity
        let digest: ByteString?

        init(_ state: RuleState) {
            identity = state.identity
            digest = state.digest.map { ByteString($0) }
        }
    }

    /// The states in their original order; nil for a state that has been taken.
    private var states: [RuleState?]
    private var byIdentity: [RuleState.Identity: ArraySlice<Int>] = [:]
    private var byDefinition: [Definition: ArraySlice<Int>] = [:]

    /// - Parameter states: If several states match a rule, the first of them is taken.
    init(_ states: [RuleState]) {
        self.states = states
        for (index, state) in states.enumerated() {
            byIdentity[state.identity, default: []].append(index)
            byDefinition[Definition(state), default: []].append(index)
        }
    }

    /// Creates a pool that prefers the rules that were evaluated last.
    package init(_ departed: [DepartedRule]) {
        self.init(departed.sorted { $0.lastSlot > $1.lastSlot }.map(\.state))
    }

    /// The states that have not been taken.
    var rest: [RuleState] { states.compactMap(\.self) }

    /// Takes a state of the same rule with the same expression and `for`.
    mutating func take(unchanged rule: RuleState) -> RuleState? {
        Self.take(Definition(rule), by: &byDefinition, from: &states)
    }

    /// Takes a state of the same rule, whatever its expression and `for` were.
    mutating func take(same rule: RuleState) -> RuleState? {
        Self.take(rule.identity, by: &byIdentity, from: &states)
    }

    private static func take<Key>(
        _ key: Key,
        by index: inout [Key: ArraySlice<Int>],
        from states: inout [RuleState?]
    ) -> RuleState? {
        // Look before changing the index, so that a copy of the pool stays shared until a rule matches.
        guard index[key] != nil else { return nil }
        while let position = index[key]?.popFirst() {
            if let state = states[position].take() { return state }
        }
        return nil
    }
}
