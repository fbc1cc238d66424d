package import ClusterInterface

/// A removed group whose series are not marked stale yet, because another group may go on writing them.
package struct RemovedGroup: Sendable {
    package let key: RuleGroupKey
    package let state: GroupState
    package let partition: HeldPartition
    package let removedAt: Int64
    /// When the staleness markers for its series are due to be written.
    var dueAt: Int64
}
