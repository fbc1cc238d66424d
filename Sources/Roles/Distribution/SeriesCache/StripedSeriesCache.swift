internal import MetricsModel
internal import Synchronization

/// A bounded cache of the series of all tenants.
///
/// It grows with the series that clients send. Tenants are spread over stripes, each with a lock. One stripe may use
/// all the free capacity of the cache. When the cache is full, each stripe in use may still hold an equal share of the
/// capacity. A periodic sweep frees the capacity of tenants that have stopped sending.
final class StripedSeriesCache<Value: RememberedValue>: Sendable {
    /// The number of stripes, high enough that large tenants rarely share a lock.
    private static var stripeCount: Int { 64 }
    /// The milliseconds between two sweeps; a live series is usually sent many times in this time.
    private static var sweepInterval: Int64 { 600_000 }

    private let stripes = (0..<stripeCount).map { _ in Stripe() }
    private let maximumEntries: Int
    private let count = Atomic(0)
    private let stripesInUse = Atomic(0)
    /// The wall clock of the last sweep, in milliseconds since the Unix epoch.
    private let sweptAt = Atomic<Int64>(0)
    /// Whether ``sweptAt`` was set back since the last sweep, so that the real time since that sweep is unknown.
    private let wasSetBack = Atomic(false)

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

    /// Empties the stripes whose entries are mostly unused, if a sweep is due and the cache is short of room.
    ///
    /// A stripe drops entries by itself only when it gets new ones, so it would keep those of a departed tenant for
    /// ever. If no sweep is due, the call costs one atomic load.
    ///
    /// If `now` is more than one interval before the last sweep, the interval restarts at `now`, because the clock may
    /// have been set back. But `now` may also just be the time of an old request. In that case the next sweep comes too
    /// early to tell which entries are unused. So the first sweep after such a restart empties nothing.
    func sweepIfDue(at now: Int64) {
        let last = sweptAt.load(ordering: .relaxed)
        if now < last - Self.sweepInterval {
            wasSetBack.store(true, ordering: .sequentiallyConsistent)
            sweptAt.store(now, ordering: .sequentiallyConsistent)
            return
        }
        guard now >= last + Self.sweepInterval,
            sweptAt.compareExchange(expected: last, desired: now, ordering: .relaxed).exchanged
        else { return }
        let mayBeEarly = wasSetBack.exchange(false, ordering: .sequentiallyConsistent)
        // A generation gets half of its stripe's room, so stripes can run out of room once the cache is half full.
        let needsRoom = count.load(ordering: .relaxed) >= maximumEntries / 2
        for stripe in stripes {
            stripe.memory.withLock { memory in
                let before = memory.count
                memory.sweep(needsRoom: needsRoom && !mayBeEarly)
                count.add(memory.count - before, ordering: .relaxed)
                if before > 0, memory.count == 0 { stripesInUse.subtract(1, ordering: .relaxed) }
            }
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
