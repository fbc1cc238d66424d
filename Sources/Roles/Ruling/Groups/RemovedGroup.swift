public import ClusterInterface

/// A group that is gone, while another one may still continue its series.
public struct RemovedGroup: Sendable {
    public let key: RuleGroupKey
    public let state: GroupState
    public let partition: HeldPartition
    public let removedAt: Int64
    /// When its series end.
    var dueAt: Int64
}
