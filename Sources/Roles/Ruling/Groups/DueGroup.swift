public import ClusterInterface

/// A group whose evaluation time has come.
public struct DueGroup: Sendable {
    public let key: RuleGroupKey
    public let partition: HeldPartition
    public let group: RuleGroup
    /// The state after the last evaluation, adapted to the current rules of the group.
    public let state: GroupState
    /// The evaluation times that have passed, in order; never empty.
    public let times: [Int64]
    /// The number of earlier evaluation times that are too old to catch up on.
    public let missedCount: Int
    /// Whether the store is told before the evaluation, so that a death of the process counts against the group.
    ///
    /// That costs a second write. So it is done only for the first evaluation in a process or after a change, and for
    /// groups that take long.
    public let isWatched: Bool
    /// Evaluations up to this time may have written their results already.
    let interruptedAt: Int64
    /// See ``EvaluationOptions/skipsUnavailable``.
    let skipsUnavailable: Bool
}
