internal import MetricsModel

/// Balances each tenant's compute time equally between rule evaluations and client queries.
struct RuleBalance {
    /// For each tenant, the compute time of its rules minus that of its client queries, in nanoseconds.
    ///
    /// A missing entry means `-greatestLead`.
    private var leads: [TenantID: Int64] = [:]

    /// The cap in nanoseconds on the magnitude of each value in `leads`.
    ///
    /// It limits the credit that rules accumulate while only client queries run, and vice versa.
    static let greatestLead: Int64 = 20_000_000

    mutating func add(_ nanoseconds: Int64, of tenant: TenantID, byRule: Bool) {
        // Store no entry for a tenant that has only client queries. Most tenants have no rules, so this keeps `leads`
        // small.
        guard byRule || leads[tenant] != nil else { return }
        let before = leads[tenant] ?? -Self.greatestLead
        let lead = min(before + (byRule ? nanoseconds : -nanoseconds), Self.greatestLead)
        leads[tenant] = lead > -Self.greatestLead ? lead : nil
    }

    func areRulesAhead(of tenant: TenantID) -> Bool { (leads[tenant] ?? -1) >= 0 }
}
