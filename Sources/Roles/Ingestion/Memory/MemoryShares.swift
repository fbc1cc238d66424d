internal import ClusterInterface
internal import MetricsModel

/// Decides whose writes are refused when memory is short.
///
/// Memory is divided by the weights of the tenants, and what one does not use goes to the others (max-min fairness). So
/// many idle tenants do not make the share of a busy one small, and the largest tenant is always refused first.
struct MemoryShares {
    /// What a tenant has in memory.
    struct Use {
        /// Bytes.
        var size: Int
        /// At least 1.
        var weight = 1
    }

    private var ofAll: IngesterError?
    private var ofWrites: [TenantID: IngesterError] = [:]
    private var ofNewSeries: [TenantID: IngesterError] = [:]

    /// Refuses nothing.
    init() {}

    init(_ uses: [TenantID: Use], budget: MemoryBudget) {
        let total = uses.values.reduce(0) { $0 + $1.size }
        guard total >= budget.seriesMark else { return }
        ofNewSeries = Self.exceededShares(of: budget.seriesMark, uses).mapValues {
            .overloaded(what: Self.share + "; its new series have to wait", limit: $0)
        }
        guard total >= budget.limit else { return }
        let full = IngesterError.overloaded(what: "bytes of samples in memory", limit: budget.limit)
        ofWrites = Self.exceededShares(of: budget.limit, uses).mapValues {
            $0 == budget.limit ? full : .overloaded(what: Self.share, limit: $0)
        }
        if total - budget.limit >= budget.reserve { ofAll = full }
    }

    /// Why a tenant may not write at all; nil if it may.
    func refusal(ofWrites tenant: TenantID) -> IngesterError? { ofWrites[tenant] ?? ofAll }

    /// Why a tenant may not add series; nil if it may.
    func refusal(ofNewSeries tenant: TenantID) -> IngesterError? { ofNewSeries[tenant] }

    private static let share = "bytes in memory for this tenant, its share of ingester.maxMemory"

    /// The tenants that use their whole share of so many bytes, each with this share.
    private static func exceededShares(
        of capacity: Int,
        _ uses: [TenantID: Use]
    ) -> [TenantID: Int] {
        var left = capacity
        var weights = uses.values.reduce(0) { $0 + $1.weight }
        for use in uses.values.sorted(by: { $0.size / $0.weight < $1.size / $1.weight }) {
            let share = left / weights
            guard use.size / use.weight < share else {
                return uses.filter { $0.value.size / $0.value.weight >= share }
                    .mapValues { share * $0.weight }
            }
            left -= use.size
            weights -= use.weight
        }
        return [:]
    }
}
