package import ClusterInterface

/// A group whose evaluation time has come.
package struct DueGroup: Sendable {
    package let key: RuleGroupKey
    package let partition: HeldPartition
    package let group: RuleGroup
    /// The state after the last evaluation, adapted to the current rules of the group.
    package let state: GroupState
    /// The evaluation times that have passed, in order; never empty.
    package let times: [Int64]
    /// The number of earlier evaluation times that are too old to catch up on.
    package let missedCount: Int
    /// Whether an "evaluation in progress" mark is stored before the evaluation, so that a crash can be attributed to
    /// the group.
    ///
    /// The mark costs a second write, so it is set in only three cases: for the group's first evaluation in a process,
    /// for its first evaluation after a change, and if its evaluations take long.
    package let isWatched: Bool
    /// Evaluations up to this time may have written their results already.
    let interruptedAt: Int64
    /// See ``EvaluationOptions/skipsUnavailable``.
    let skipsUnavailable: Bool
    /// See ``ScheduledGroup/unfinishedCount``.
    let unfinishedCount: Int?

    /// Whether the group is failing to catch up.
    ///
    /// That is the case if the group's previous turn ended before all due evaluations had run, and the number of due
    /// evaluations has not gone down since.
    var isFallingBehind: Bool { unfinishedCount.map { times.count >= $0 } ?? false }
}
