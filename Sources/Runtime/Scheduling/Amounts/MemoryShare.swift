package import MetricsModel

/// Decides who gives way when the memory of all queries is used up.
package enum MemoryShare {
    /// The memory of one query.
    package struct Holder {
        let id: Int
        let tenant: TenantID
        /// That of the tenant.
        let weight: Int
        /// With those that it asks for.
        let bytes: Int
        /// Whether the query was told to end.
        let isEnding: Bool

        package init(id: Int, tenant: TenantID, weight: Int, bytes: Int, isEnding: Bool) {
            self.id = id
            self.tenant = tenant
            self.weight = weight
            self.bytes = bytes
            self.isEnding = isEnding
        }
    }

    package enum Decision: Equatable {
        /// Nobody else can give way.
        case refuse
        /// The tenant would have more than its share, in bytes.
        case refuseMore(than: Int)
        /// The query may go on, because others are about to give back enough.
        case allow
        /// The query may go on, and another one ends whose tenant has more than its share, in bytes.
        case end(Int, share: Int)
    }

    /// - Parameter id: The query that asks for more than there is.
    package static func decide(for id: Int, among holders: [Holder], limit: Int) -> Decision {
        guard let own = holders.first(where: { $0.id == id }) else { return .refuse }
        var tenants: [TenantID: (bytes: Int, weight: Int)] = [:]
        for holder in holders where holder.bytes > 0 {
            tenants[holder.tenant, default: (0, holder.weight)].bytes += holder.bytes
        }
        guard tenants.count > 1 else { return .refuse }
        let unit = limit / tenants.values.reduce(0) { $0 + $1.weight }
        let excess = tenants.mapValues { $0.bytes - $0.weight * unit }
        guard excess[own.tenant, default: 0] <= 0 else {
            return .refuseMore(than: own.weight * unit)
        }
        let total = holders.reduce(0) { $0 + $1.bytes }
        // Those that end need some time to give back their memory.
        guard total <= limit + limit / 8 else { return .refuse }
        let returning = holders.reduce(0) { $0 + ($1.isEnding ? $1.bytes : 0) }
        guard total - returning > limit else { return .allow }
        let greedy = holders.filter { !$0.isEnding && excess[$0.tenant, default: 0] > 0 }.max {
            (excess[$0.tenant, default: 0], $0.bytes) < (excess[$1.tenant, default: 0], $1.bytes)
        }
        return greedy.map { .end($0.id, share: $0.weight * unit) } ?? .refuse
    }
}
