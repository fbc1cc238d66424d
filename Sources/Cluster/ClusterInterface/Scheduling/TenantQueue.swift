package import MetricsModel

/// Decides whose work is next when tenants share a number of places.
///
/// Work of one tenant keeps its order. A tenant of which nothing runs does not wait for those of others.
package struct TenantQueue<Work> {
    /// The places of tenants of which something runs already.
    private let places: Int
    /// All places.
    private let mostPlaces: Int
    private var running = 0
    /// What runs, by tenant; none are left out.
    private var runningOfTenant: [TenantID: Int] = [:]
    /// What waits, by tenant; none are left out.
    private var waiting: [TenantID: [Work]] = [:]

    /// - Parameters:
    ///   - places: Most pieces of work that run at the same time while a tenant has more than one.
    ///   - mostPlaces: Most pieces of work that run at the same time.
    package init(places: Int, mostPlaces: Int) {
        self.places = places
        self.mostPlaces = mostPlaces
    }

    package var waitingCount: Int { waiting.values.reduce(0) { $0 + $1.count } }

    package func waitingCount(of tenant: TenantID) -> Int { waiting[tenant]?.count ?? 0 }

    /// Takes a place, if the tenant may have one and none of its work waits.
    ///
    /// - Parameter limit: Most places of the tenant.
    package mutating func begin(_ tenant: TenantID, atMost limit: Int = .max) -> Bool {
        guard waiting[tenant] == nil, mayRun(tenant, atMost: limit) else { return false }
        take(tenant)
        return true
    }

    /// Adds work that waits for ``next(limit:time:)``.
    package mutating func add(_ work: Work, of tenant: TenantID) {
        waiting[tenant, default: []].append(work)
    }

    /// Gives back a place.
    package mutating func end(_ tenant: TenantID) {
        running -= 1
        runningOfTenant[tenant, default: 1] -= 1
        if runningOfTenant[tenant] == 0 { runningOfTenant[tenant] = nil }
    }

    /// Gives a free place to the tenant that has computed the least.
    ///
    /// - Parameters:
    ///   - limit: Most places of a tenant.
    ///   - time: How long a tenant has computed.
    package mutating func next(
        limit: (TenantID) -> Int = { _ in .max },
        time: (TenantID) -> Int64
    ) -> (tenant: TenantID, work: Work)? {
        guard !waiting.isEmpty else { return nil }
        let tenants = waiting.keys.filter { mayRun($0, atMost: limit($0)) }
        guard let tenant = tenants.min(by: { time($0) < time($1) }),
            let work = remove(0, of: tenant)
        else { return nil }
        take(tenant)
        return (tenant, work)
    }

    /// Removes the first work that waits and meets a condition.
    package mutating func remove(of tenant: TenantID, where condition: (Work) -> Bool) -> Work? {
        waiting[tenant]?.firstIndex(where: condition).flatMap { remove($0, of: tenant) }
    }

    private func mayRun(_ tenant: TenantID, atMost limit: Int) -> Bool {
        guard let own = runningOfTenant[tenant] else { return running < mostPlaces }
        return running < places && own < limit
    }

    private mutating func take(_ tenant: TenantID) {
        running += 1
        runningOfTenant[tenant, default: 0] += 1
    }

    private mutating func remove(_ index: Int, of tenant: TenantID) -> Work? {
        let removed = waiting[tenant]?.remove(at: index)
        if waiting[tenant]?.isEmpty == true { waiting[tenant] = nil }
        return removed
    }
}
