package import MetricsModel
internal import Synchronization

/// ``TenantShares`` for several threads.
package final class SharedAmount: Sendable {
    package let limit: Int
    private let shares: Mutex<TenantShares>

    package init(limit: Int) {
        self.limit = limit
        shares = Mutex(TenantShares(limit: limit))
    }

    package var current: Int { shares.withLock { $0.total } }

    /// Takes an amount if the tenant may have it; call ``give(back:of:)`` afterwards.
    package func take(
        _ amount: Int,
        of tenant: TenantID,
        weight: Int
    ) -> TenantShares.Refusal? {
        shares.withLock { $0.take(amount, of: tenant, weight: weight) }
    }

    package func give(back amount: Int, of tenant: TenantID) {
        shares.withLock { $0.give(back: amount, of: tenant) }
    }
}
