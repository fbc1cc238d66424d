internal import MetricsModel

/// Rule states that wait to be matched with rules; each state can be taken once.
///
/// The states are indexed, because a group may have tens of thousands of rules. Taking a state copies neither the states
/// nor the indexes, so each group can take from its own copy of a large pool at a cost that depends only on its rules.
package struct RuleStatePool {
    private struct Definition: Hashable {
        let identity: RuleState.Identity
        let digest: ByteString?

        init(_ state: RuleState) {
            identity = state.identity
            digest = state.digest.map { ByteString($0) }
        }
    }

    /// The positions of the states that have each key.
    private struct Index<Key: Hashable> {
        private let positions: [Key: [Int]]
        /// For each key, the positions that have not been tried; there is no entry until the key is first used.
        private var untried: [Key: ArraySlice<Int>] = [:]

        init(_ keys: [Key]) { positions = Dictionary(grouping: keys.indices) { keys[$0] } }

        /// Returns the first position of the key that is not in `taken`, and adds it to `taken`.
        mutating func take(_ key: Key, _ taken: inout Set<Int>) -> Int? {
            guard var rest = untried[key] ?? positions[key].map({ $0[...] }) else { return nil }
            defer { untried[key] = rest }
            while let position = rest.popFirst() {
                if taken.insert(position).inserted { return position }
            }
            return nil
        }
    }

    /// The states in their original order, including those that have been taken.
    let states: [RuleState]
    /// The positions of the states that have been taken.
    private(set) var taken: Set<Int> = []
    private var byIdentity: Index<RuleState.Identity>
    private var byDefinition: Index<Definition>

    /// - Parameter states: If several states match a rule, the first of them is taken.
    init(_ states: [RuleState]) {
        self.states = states
        byIdentity = Index(states.map(\.identity))
        byDefinition = Index(states.map { Definition($0) })
    }

    /// Creates a pool that prefers the rules that were evaluated last.
    package init(_ departed: [DepartedRule]) {
        self.init(departed.sorted { $0.lastSlot > $1.lastSlot }.map(\.state))
    }

    /// The states that have not been taken.
    var rest: [RuleState] { states.indices.filter { !taken.contains($0) }.map { states[$0] } }

    /// Takes a state of the same rule with the same expression and `for`.
    mutating func take(unchanged rule: RuleState) -> RuleState? {
        guard let position = byDefinition.take(Definition(rule), &taken) else { return nil }
        return states[position]
    }

    /// Takes a state of the same rule, whatever its expression and `for` were.
    mutating func take(same rule: RuleState) -> RuleState? {
        guard let position = byIdentity.take(rule.identity, &taken) else { return nil }
        return states[position]
    }
}
