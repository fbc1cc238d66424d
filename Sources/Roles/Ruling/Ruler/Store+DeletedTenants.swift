internal import ClusterInterface
package import MetricsModel

extension DeletionStore {
    /// How far the clock of a process that accepts a deletion request may be behind the store's clock, in milliseconds.
    private static var clockTolerance: Int64 { 3_600_000 }

    /// Whether the deletion of the whole tenant was requested at or after `time`.
    func isDeleted(_ tenant: TenantID, since time: Int64) async throws -> Bool {
        // The time range of a tenant deletion ends at the time when it was requested. Deletions that were requested
        // well before `time` therefore do not overlap this range, and are not read.
        let range = TimeRange(start: time - Self.clockTolerance, end: .max)
        return try await deletions(of: tenant, overlapping: range).contains {
            $0.selectors.isEmpty && $0.requestedAt >= time
        }
    }
}

extension RuleStore {
    /// Deletes all groups of a tenant; their history stays.
    package func deleteRuleGroups(of tenant: TenantID) async throws {
        let keys = try await ruleGroups(of: tenant).map(\.key)
        guard !keys.isEmpty else { return }
        try await writeRuleGroups(
            keys.reduce(into: [:]) { $0[$1] = "" },
            of: tenant,
            author: "the deletion of the tenant",
            maximumCount: 0
        )
    }
}
