internal import ClusterInterface
internal import MetricsModel

/// The rule groups of all tenants at one moment.
struct RuleSnapshot: Sendable {
    var groups: [RuleGroupKey: RuleGroup] = [:]
    /// When each stored group was written, in milliseconds since the Unix epoch.
    var storedAt: [RuleGroupKey: Int64] = [:]
    /// The tenants with stored changes that are still being parsed.
    var loading: Set<TenantID> = []
    /// The ``loading`` tenants whose groups have never been fully parsed since the process started.
    var starting: Set<TenantID> = []

    /// The groups that may be evaluated.
    ///
    /// All groups of ``starting`` tenants are excluded, even those that are already parsed. The reason is that a group
    /// that is not parsed yet may replace one of them, or record series that one of them reads.
    var readyGroups: [RuleGroupKey: RuleGroup] {
        groups.filter { !starting.contains($0.key.tenant) }
    }
}
