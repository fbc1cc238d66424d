internal import MetricsModel

/// Compares how long the rules and the clients of each tenant have computed, so that both get the same time.
struct RuleBalance {
    /// The lead of the rules in nanoseconds; for tenants without an entry, the clients have the greatest lead.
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
