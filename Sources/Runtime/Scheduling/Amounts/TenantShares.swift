package import MetricsModel

/// Decides who may have more of something that tenants share and of which there is a limited amount, such as memory.
///
/// Below the limit each tenant may have as much as it likes, and a single larger amount while nothing else is used. At
/// the limit those are refused that have more than their share. The others may go on, up to a fourth beyond the limit,
/// until some of it is given back.
package struct TenantShares {
    /// Why a tenant may not have more.
    package enum Refusal: Equatable {
        /// All is used, and the tenant would have more than its share.
        case share(Int)
        /// All is used, by this tenant alone or by tenants that have less than their share.
        case limit

        /// Follows what is used up, in the message to the client; empty if the tenant cannot do anything about it.
        package var note: String {
            switch self {
            case .share(let share):
                ", and this tenant has more than its share of \(share); send less at the same time"
            case .limit: ""
            }
        }
    }

    private struct Holding {
        var amount = 0
        var weight = 1
    }

    package let limit: Int
    package private(set) var total = 0
    /// What each tenant has; none are left out.
    private var holdings: [TenantID: Holding] = [:]

    package init(limit: Int) { self.limit = limit }

    /// Takes an amount if the tenant may have it; call ``give(back:of:)`` afterwards.
    ///
    /// - Parameter weight: The tenant's share is so many times that of a tenant with weight 1.
    package mutating func take(_ amount: Int, of tenant: TenantID, weight: Int = 1) -> Refusal? {
        if total > 0, amount > limit - total, let refusal = refusal(of: amount, tenant, weight) {
            return refusal
        }
        total += amount
        holdings[tenant, default: Holding()].amount += amount
        holdings[tenant]?.weight = weight
        return nil
    }

    package mutating func give(back amount: Int, of tenant: TenantID) {
        total -= amount
        guard let left = holdings[tenant].map({ $0.amount - amount }), left > 0 else {
            holdings[tenant] = nil
            return
        }
        holdings[tenant]?.amount = left
    }

    private func refusal(of amount: Int, _ tenant: TenantID, _ weight: Int) -> Refusal? {
        let others = holdings.reduce(0) { $0 + ($1.key == tenant ? 0 : $1.value.weight) }
        guard others > 0 else { return .limit }
        let share = limit / (others + weight) * weight
        guard amount <= share - (holdings[tenant]?.amount ?? 0) else { return .share(share) }
        return amount <= limit + max(1, limit / 4) - total ? nil : .limit
    }
}
