internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// The result of the last measurement of memory, and an estimate of what writes have added since.
final class MemoryWatch: Sendable {
    private let shares = Mutex(MemoryShares())
    /// Bytes.
    private let growth = Atomic(0)

    /// - Throws: ``IngesterError/overloaded(what:limit:)`` if the tenant may not write.
    func checkWrite(of tenant: TenantID) throws(IngesterError) {
        if let refusal = shares.withLock({ $0.refusal(ofWrites: tenant) }) { throw refusal }
    }

    /// Why a tenant may not add series; nil if it may.
    func refusal(ofNewSeries tenant: TenantID) -> IngesterError? {
        shares.withLock { $0.refusal(ofNewSeries: tenant) }
    }

    /// Adds to the estimate.
    ///
    /// - Returns: Whether it has reached `step` and starts again; of concurrent callers only one is told.
    func grow(by size: Int, step: Int) -> Bool {
        growth.add(size, ordering: .relaxed).newValue >= step
            && growth.exchange(0, ordering: .relaxed) >= step
    }

    func set(_ measured: MemoryShares) { shares.withLock { $0 = measured } }
}
