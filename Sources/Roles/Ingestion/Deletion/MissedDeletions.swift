internal import MetricsModel

/// Records which samples of an ingester may be covered by deletions that were processed while it was away.
///
/// Blocks with such samples are marked with the number of the newest deletion that the ingester has seen, so that the
/// store applies all later deletions to them. At first the mark applies to all tenants. If the flush of a tenant fails,
/// that tenant is *stalled* and keeps a mark of its own, so that the ingester can serve the other tenants.
struct MissedDeletions: Sendable {
    private struct Stall {
        var seen: Int64
        /// The cuts that hold the samples from before the ingester's return.
        var cuts: Set<UInt64>
    }

    /// The mark for all tenants; nil if there is none.
    var seenByAll: Int64?
    private var stalls: [TenantID: Stall] = [:]

    var stalledTenants: [TenantID] { stalls.keys.sorted() }

    /// The lowest mark of the stalled tenants; nil if no tenant is stalled.
    var seenByStalled: Int64? { stalls.values.map(\.seen).min() }

    /// The mark of a tenant's oldest samples; nil if they need none.
    func seen(by tenant: TenantID) -> Int64? {
        [seenByAll, stalls[tenant]?.seen].compactMap(\.self).min()
    }

    /// The mark for the blocks of a cut; nil if they need none.
    func seen(by cut: UInt64, of tenant: TenantID) -> Int64? {
        stalls[tenant]?.cuts.contains(cut) == true ? seen(by: tenant) : seenByAll
    }

    /// Whether a stalled tenant has a marked cut among `pendingCuts`.
    func awaitsFlush(of tenant: TenantID, pendingCuts: [UInt64]) -> Bool {
        stalls[tenant]?.cuts.isDisjoint(with: pendingCuts) == false
    }

    /// Keeps the mark for the cuts that a flush of all of the tenant's samples has failed to store.
    mutating func stall(_ tenant: TenantID, pendingCuts: [UInt64]) {
        guard let seen = seen(by: tenant) else { return }
        stalls[tenant] = Stall(seen: seen, cuts: Set(pendingCuts))
    }

    /// Ends the stall of a tenant, unless a marked cut is still pending.
    mutating func release(_ tenant: TenantID, pendingCuts: [UInt64]) {
        if !awaitsFlush(of: tenant, pendingCuts: pendingCuts) { stalls[tenant] = nil }
    }
}
