internal import MetricsModel

/// Balances each tenant's compute time equally between rule evaluations and client queries.
struct RuleBalance {
    /// The compute time of rules minus that of client queries, in nanoseconds; a missing entry means `-greatestLead`.
    private var leads: [TenantID: Int64] = [:]

    /// The maximum credit in nanoseconds that either side can accumulate while only the other one runs.
    static let greatestLead: Int64 = 20_000_000

    mutating func add(_ nanoseconds: Int64, of tenant: TenantID, byRule: Bool) {
        // Most tenants have no rules.
        guard byRule || leads[tenant] != nil else { return }
        let before = leads[tenant] ?? -Self.greatestLead
        let lead = min(before + (byRule ? nanoseconds : -nanoseconds), Self.greatestLead)
        leads[tenant] = lead > -Self.greatestLead ? lead : nil
    }

    func areRulesAhead(of tenant: TenantID) -> Bool { (leads[tenant] ?? -1) >= 0 }
}
