internal import MetricsModel

/// The tenants that one sender's series were recently routed to by label, up to a limit.
struct LabelTenants {
    /// How long a tenant without samples still counts towards the limit, in milliseconds.
    private static let memory: Int64 = 86_400_000

    private var lastTimes: [TenantID: Int64] = [:]
    private var nextCleaning = Int64.min

    mutating func admit(_ tenant: TenantID, limit: Int, at now: Int64) -> Bool {
        if now >= nextCleaning {
            lastTimes = lastTimes.filter { now - $0.value < Self.memory }
            nextCleaning = now + 60_000
        }
        guard lastTimes[tenant] != nil || lastTimes.count < limit else { return false }
        lastTimes[tenant] = now
        return true
    }
}
