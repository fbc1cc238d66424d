internal import MetricsModel

/// Decides which request is sent next under the in-flight limit.
///
/// Tenants are served round-robin, and the requests of each tenant keep their order. Background work, whose tenant is
/// nil, is scheduled like a tenant, but may use only a quarter of the in-flight limit.
struct RequestQueue<Request> {
    private let limit: Int
    private var running = 0
    private var runningInBackground = 0
    /// The waiting requests of each tenant; no list is empty.
    private var waiting: [TenantID?: ArraySlice<Request>] = [:]
    /// The keys of ``waiting`` in round-robin order; the first tenant is served next.
    private var order: ArraySlice<TenantID?> = []

    init(limit: Int) { self.limit = limit }

    func waitingCount(of tenant: TenantID?) -> Int { waiting[tenant]?.count ?? 0 }

    /// Counts a request as in flight and returns true if it may run at once; otherwise returns false.
    mutating func begin(for tenant: TenantID?) -> Bool {
        guard mayRun(tenant) else { return false }
        count(1, for: tenant)
        return true
    }

    /// Adds a request that ``begin(for:)`` has just refused.
    mutating func add(_ request: Request, for tenant: TenantID?) {
        if waiting[tenant] == nil { order.append(tenant) }
        waiting[tenant, default: []].append(request)
    }

    /// Ends a request in flight.
    ///
    /// - Returns: The waiting request that takes its place in flight; nil if none may run.
    mutating func end(for tenant: TenantID?) -> Request? {
        count(-1, for: tenant)
        guard let index = order.firstIndex(where: mayRun) else { return nil }
        // `index` is past the front of `order` only if background work is at the front and has reached its own
        // in-flight limit. In that case, the swap and the removal below keep the background work at the front.
        order.swapAt(index, order.startIndex)
        let next = order.removeFirst()
        let request = waiting[next]?.popFirst()
        if waitingCount(of: next) == 0 { waiting[next] = nil } else { order.append(next) }
        count(1, for: next)
        return request
    }

    /// Removes the first waiting request that meets a condition.
    mutating func remove(for tenant: TenantID?, where condition: (Request) -> Bool) -> Request? {
        guard let index = waiting[tenant]?.firstIndex(where: condition) else { return nil }
        let request = waiting[tenant]?.remove(at: index)
        if waitingCount(of: tenant) == 0 {
            waiting[tenant] = nil
            order.removeAll { $0 == tenant }
        }
        return request
    }

    private func mayRun(_ tenant: TenantID?) -> Bool {
        running < limit && (tenant != nil || runningInBackground < max(1, limit / 4))
    }

    private mutating func count(_ change: Int, for tenant: TenantID?) {
        running += change
        if tenant == nil { runningInBackground += change }
    }
}
