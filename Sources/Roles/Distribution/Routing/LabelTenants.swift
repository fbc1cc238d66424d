internal import MetricsModel

/// The tenants that one sender's series were recently routed to by label, up to a limit.
struct LabelTenants {
    /// How long a tenant without samples still counts towards the limit, in milliseconds.
    private static let memory: Int64 = 86_400_000
    /// The threshold for detecting that the clock was set back, in milliseconds.
    ///
    /// The clock counts as set back if `nextCleaning` is more than this far ahead of a request's time.
    private static let maximumLead: Int64 = 600_000

    private var lastTimes: [TenantID: Int64] = [:]
    private var nextCleaning = Int64.min

    mutating func admit(_ tenant: TenantID, limit: Int, at now: Int64) -> Bool {
        if nextCleaning > now + Self.maximumLead {
            // The clock was set back, so some recorded times may lie in the future. Lower them to `now`; otherwise
            // their tenants would count towards the limit for too long.
            lastTimes = lastTimes.mapValues { min($0, now) }
            nextCleaning = now
        }
        if now >= nextCleaning {
            lastTimes = lastTimes.filter { now - $0.value < Self.memory }
            nextCleaning = now + 60_000
        }
        guard lastTimes[tenant] != nil || lastTimes.count < limit else { return false }
        lastTimes[tenant] = now
        return true
    }
}
