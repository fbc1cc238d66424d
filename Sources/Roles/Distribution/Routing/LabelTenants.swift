internal import MetricsModel

/// The tenants that one sender's series were recently routed to by label, up to a limit.
struct LabelTenants {
    /// How long a tenant without samples still counts towards the limit, in milliseconds.
    private static let memory: Int64 = 86_400_000
    /// How many milliseconds the next cleaning may be ahead of a request before the clock counts as set back.
    private static let maximumLead: Int64 = 600_000

    private var lastTimes: [TenantID: Int64] = [:]
    private var nextCleaning = Int64.min

    mutating func admit(_ tenant: TenantID, limit: Int, at now: Int64) -> Bool {
        if nextCleaning > now + Self.maximumLead {
            // Times from before the correction of the clock would keep their tenants counted for too long.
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
