package import MetricsModel

/// Decides whose work is next when tenants share a limit on the work that runs at the same time.
///
/// The work of one tenant keeps its order. A tenant with no running work waits for other tenants only at the hard
/// limit.
package struct TenantQueue<Work> {
    /// The limit on all running work, beyond which only tenants with nothing running may start more.
    private let softLimit: Int
    /// The absolute limit on running work.
    private let hardLimit: Int
    private var running = 0
    /// The number of running work items by tenant; tenants with none have no entry.
    private var runningOfTenant: [TenantID: Int] = [:]
    /// The waiting work by tenant; tenants with none have no entry.
    private var waiting: [TenantID: [Work]] = [:]

    package init(softLimit: Int, hardLimit: Int) {
        self.softLimit = softLimit
        self.hardLimit = hardLimit
    }

    package var waitingCount: Int { waiting.values.reduce(0) { $0 + $1.count } }

    package func waitingCount(of tenant: TenantID) -> Int { waiting[tenant]?.count ?? 0 }

    /// Starts a work item, if the limits allow it and no other work of the tenant is waiting; returns whether it did.
    ///
    /// - Parameter limit: The maximum number of running work items of the tenant.
    package mutating func begin(_ tenant: TenantID, atMost limit: Int = .max) -> Bool {
        guard waiting[tenant] == nil, mayRun(tenant, atMost: limit) else { return false }
        take(tenant)
        return true
    }

    /// Queues a work item until ``next(limit:time:)`` starts it.
    package mutating func add(_ work: Work, of tenant: TenantID) {
        waiting[tenant, default: []].append(work)
    }

    /// Ends a piece of running work.
    package mutating func end(_ tenant: TenantID) {
        running -= 1
        runningOfTenant[tenant, default: 1] -= 1
        if runningOfTenant[tenant] == 0 { runningOfTenant[tenant] = nil }
    }

    /// Starts the next waiting work item of the tenant that has used the least compute time.
    ///
    /// Tenants for which the limits allow no more running work are skipped.
    ///
    /// - Parameters:
    ///   - limit: Returns the maximum number of running work items of a tenant.
    ///   - time: Returns the compute time that a tenant has used.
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

    /// Removes and returns the tenant's first waiting work item that meets a condition.
    package mutating func remove(of tenant: TenantID, where condition: (Work) -> Bool) -> Work? {
        waiting[tenant]?.firstIndex(where: condition).flatMap { remove($0, of: tenant) }
    }

    private func mayRun(_ tenant: TenantID, atMost limit: Int) -> Bool {
        guard let own = runningOfTenant[tenant] else { return running < hardLimit }
        return running < softLimit && own < limit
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
