internal import ClusterInterface

/// A copy of a group's rule states, which is matched with rules outside the lock of the ``GroupQueue``.
///
/// The queue accepts the result only if the group and its rule states have not changed meanwhile. So the result never
/// overwrites what an evaluation has recorded.
struct RuleMatching: Sendable {
    let key: RuleGroupKey
    private let group: RuleGroup
    private let original: [RuleState]
    /// The group state that the matching produces.
    ///
    /// It has the states of all rules. Its `abandoned` and `departed` lists start empty, so they hold only what the
    /// matching adds. The queue appends these additions to the group's own lists.
    private(set) var result = GroupState()

    init(_ key: RuleGroupKey, _ entry: ScheduledGroup) {
        self.key = key
        group = entry.group
        original = entry.state.rules
        result.rules = entry.state.rules
        result.lastSlot = entry.state.lastSlot
    }

    /// Matches the states with the group's rules.
    mutating func adapt() { result.adapt(to: group) }

    /// Matches the group's new alerting rules with the rules that have left other groups.
    mutating func takeOver(_ departed: RuleStatePool) { result.takeOver(departed) }

    /// Whether the entry still has the group and the rule states that were copied.
    func applies(to entry: ScheduledGroup) -> Bool {
        entry.group.isCopy(of: group) && entry.state.rules.isCopy(of: original)
    }
}
