package import MetricsModel

/// Decides whether a tenant may have more of a limited resource that all tenants share, such as memory.
///
/// While the total is below the limit, each tenant may have as much as it likes. At the limit, the resource is divided
/// by the weights of the tenants, and a tenant's unused share goes to the others (max-min fairness). Tenants that would
/// exceed their share are refused. Tenants within their share may push the total up to 25 % above the limit, until
/// other tenants release some of what they hold.
package struct TenantShares {
    /// Why a tenant may not have more.
    package enum Refusal: Equatable, Sendable {
        /// The tenant would exceed its fair share, which is the associated value.
        ///
        /// The share is less than the limit because other tenants also hold some of the resource.
        case share(Int)
        /// The tenant alone would exceed the limit.
        case limit
        /// The tenant is within its share, but other tenants have not released enough yet.
        case crowded
    }

    private struct Holding {
        var amount = 0
        var weight = 1
    }

    package private(set) var total = 0
    /// The greatest total so far.
    private(set) var peak = 0
    /// The amount that each tenant holds; a tenant that holds nothing has no entry.
    private var holdings: [TenantID: Holding] = [:]

    package init() {}

    package var tenants: some Sequence<TenantID> { holdings.keys }

    package func amount(of tenant: TenantID) -> Int { holdings[tenant]?.amount ?? 0 }

    /// Adds to a tenant's usage without checking the limit; a negative amount reduces the usage.
    package mutating func add(_ amount: Int, to tenant: TenantID, weight: Int) {
        total += amount
        peak = max(peak, total)
        guard let index = holdings.index(forKey: tenant) else {
            if amount != 0 { holdings[tenant] = Holding(amount: amount, weight: weight) }
            return
        }
        holdings.values[index].amount += amount
        if amount > 0 { holdings.values[index].weight = weight }
        if holdings.values[index].amount == 0 { holdings.remove(at: index) }
    }

    /// Returns the reason to refuse a tenant an additional amount; nil if it is allowed.
    package func refusal(of amount: Int, to tenant: TenantID, weight: Int, limit: Int) -> Refusal? {
        guard amount > limit - total else { return nil }
        let share = share(of: tenant, weight: weight, limit: limit)
        guard amount <= share - self.amount(of: tenant) else {
            return share == limit ? .limit : .share(share)
        }
        return amount - (limit - total) <= max(1, limit / 4) ? nil : .crowded
    }

    /// The tenant's fair share of the limit, assuming that other tenants need no more than they hold now.
    package func share(of tenant: TenantID, weight: Int, limit: Int) -> Int {
        var (level, satisfiedCount) = (0, -1)
        // In each round, a tenant that holds less than its share keeps only what it holds. The rest of the limit is
        // divided among the remaining tenants by weight.
        while true {
            var (left, weights, count) = (limit, weight, 0)
            for (other, holding) in holdings where other != tenant {
                if holding.amount / holding.weight < level {
                    left -= holding.amount
                    count += 1
                } else {
                    weights += holding.weight
                }
            }
            guard weights > weight else { return left }
            guard count > satisfiedCount else { return level * weight }
            (level, satisfiedCount) = (max(level, left / weights), count)
        }
    }

    /// Whether a tenant's amount per unit of weight is at least the average over all tenants.
    func isAboveAverage(_ tenant: TenantID) -> Bool {
        guard let own = holdings[tenant] else { return false }
        return own.amount / own.weight >= total / holdings.values.reduce(0) { $0 + $1.weight }
    }
}
