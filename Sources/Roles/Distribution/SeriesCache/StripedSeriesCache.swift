internal import MetricsModel
internal import Synchronization

/// A bounded cache of the series of all tenants.
///
/// It grows with the series that clients send. Tenants are spread over stripes, each with a lock. One stripe may use
/// all the free capacity of the cache. When the cache is full, each stripe in use may still hold an equal share of the
/// capacity.
final class StripedSeriesCache<Value: RememberedValue>: Sendable {
    /// The number of stripes, high enough that large tenants rarely share a lock.
    private static var stripeCount: Int { 64 }

    private let stripes = (0..<stripeCount).map { _ in Stripe() }
    private let maximumEntries: Int
    private let count = Atomic(0)
    private let stripesInUse = Atomic(0)

    /// - Parameter maximumEntries: The maximum number of entries in two generations together.
    init(maximumEntries: Int) { self.maximumEntries = max(128, maximumEntries) }

    func withMemory<Result>(
        of tenant: TenantSeed,
        _ body: (inout SeriesCache<Value>) -> Result
    ) -> Result {
        let index = Int(truncatingIfNeeded: tenant.value % UInt64(Self.stripeCount))
        return stripes[index].memory.withLock { memory in
            let before = memory.count
            memory.maximumEntries = room(besides: before) / 2
            let result = body(&memory)
            count.add(memory.count - before, ordering: .relaxed)
            if before == 0, memory.count > 0 { stripesInUse.add(1, ordering: .relaxed) }
            return result
        }
    }

    /// The maximum number of entries for a stripe that currently holds `own` entries.
    private func room(besides own: Int) -> Int {
        let free = maximumEntries - count.load(ordering: .relaxed)
        let share = maximumEntries / max(1, stripesInUse.load(ordering: .relaxed))
        return max(own + free, share)
    }

    private final class Stripe: Sendable {
        let memory = Mutex(SeriesCache<Value>())
    }
}
