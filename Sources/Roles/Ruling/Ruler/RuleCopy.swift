internal import ClusterInterface
internal import MetricsModel

/// A copy of the stored rule groups and their states, which lets a process start evaluating while the store is
/// unavailable.
struct RuleCopy: Codable {
    /// The stored groups, sorted by version.
    private(set) var groups: [RuleGroupRow] = []
    let states: [RuleStateRow]
    /// The number of stored groups that were left out because of the size limit.
    private(set) var omittedCount = 0

    /// The size limit in bytes, which applies separately to all groups together and to all states together.
    ///
    /// If the limit is exceeded, the largest groups or states are left out.
    private static let maximumSize = 4 << 20
    private static let pageSize = 100

    init(of store: any RuleStore) async throws {
        states = try await store.ruleStates(totalSize: Self.maximumSize)
        var (version, size) = (Int64(0), 0)
        while true {
            let page = try await store.ruleGroups(changedAfter: version, limit: Self.pageSize)
            groups += page
            size = page.reduce(size) { $0 + $1.size }
            if size > Self.maximumSize { groups.sort { $0.size < $1.size } }
            while size > Self.maximumSize {
                size -= groups.removeLast().size
                omittedCount += 1
            }
            guard page.count == Self.pageSize, let last = page.last else { break }
            version = last.version
        }
        groups.sort { $0.version < $1.version }
    }
}

extension RuleGroupRow {
    fileprivate var size: Int {
        document.utf8.count + key.namespace.utf8.count + key.name.utf8.count + 100
    }
}
