package import ClusterInterface

/// A group that is gone, while another one may still continue its series.
package struct RemovedGroup: Sendable {
    package let key: RuleGroupKey
    package let state: GroupState
    package let partition: HeldPartition
    package let removedAt: Int64
    /// When its series end.
    var dueAt: Int64
}
