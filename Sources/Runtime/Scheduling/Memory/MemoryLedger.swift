package import ClusterInterface
package import MetricsModel
internal import Synchronization

/// Accounts for all memory that a process holds on behalf of tenants.
///
/// A feature creates a ``MemoryClaim`` for one tenant and one ``MemoryUse``, and charges bytes to the claim before
/// allocating them. There is a limit for each use, and one for the sum of all uses. When a limit is reached,
/// ``TenantShares`` decides which tenant is refused. Charges are estimates, so the ledger also reacts to the resident
/// memory of the process. See `docs/design/fairness.md`.
package final class MemoryLedger: Sendable {
    private let book: Mutex<MemoryBook>
    private let limits: LimitsTable?

    /// - Parameters:
    ///   - processSize: The resident size in bytes at which the process is killed.
    ///   - budget: The limit in bytes on the sum of all uses.
    ///   - limits: The table with the weights of tenants; nil if all tenants have the same weight.
    package init(processSize: Int = .max, budget: Int = .max, limits: LimitsTable? = nil) {
        book = Mutex(MemoryBook(processSize: processSize, budget: budget))
        self.limits = limits
    }

    /// Sets the limit of a ``MemoryUse``; without this call, the use is unlimited.
    ///
    /// - Parameter key: The configuration key to mention in error messages.
    package func setLimit(_ bytes: Int, key: String = "process.memory", for use: MemoryUse) {
        book.withLock { $0.setLimit(bytes, key: key, for: use) }
    }

    /// The limit in bytes of a ``MemoryUse``; if `use` is nil, the limit on the sum of all uses.
    package func limit(of use: MemoryUse?) -> Int { book.withLock { $0.limit(of: use) } }

    /// The bytes that all tenants hold for a ``MemoryUse``.
    ///
    /// If `use` is nil, the result is the sum over all uses except `spool`, which is on disk.
    package func size(of use: MemoryUse?) -> Int { book.withLock { $0.size(of: use) } }

    /// The greatest ``size(of:)`` so far.
    package func peak(of use: MemoryUse?) -> Int { book.withLock { $0.peak(of: use) } }

    /// The bytes of each tenant that holds any, by use.
    package var sizes: [TenantID: [MemoryUse: Int]] {
        let book = book.withLock { $0 }
        return book.tenants.reduce(into: [:]) { $0[$1] = book.sizes(of: $1) }
    }

    /// Creates an empty claim.
    ///
    /// - Parameter end: Called to cancel the work that holds the claim when other work needs the memory. The closure
    ///   must return at once.
    package func claim(
        of tenant: TenantID,
        for use: MemoryUse,
        end: (@Sendable (MemoryShortage) -> Void)? = nil
    ) -> MemoryClaim {
        MemoryClaim(of: tenant, for: use, in: self, end: end)
    }

    /// Counts bytes without a claim or a limit check; a negative number releases bytes.
    ///
    /// It is meant for containers, such as caches, that have many small entries and enforce their own limit.
    package func add(_ bytes: Int, of tenant: TenantID, for use: MemoryUse) {
        guard bytes != 0 else { return }
        let weight = bytes > 0 ? weight(of: tenant) : 1
        book.withLock { $0.add(bytes, for: .init(tenant: tenant, weight: weight, use: use)) }
    }

    /// Returns the reason why a tenant may not allocate more memory for a ``MemoryUse``; nil if it may.
    ///
    /// It is meant for uses whose growth can be measured only after the allocation.
    ///
    /// - Parameter limit: A limit in bytes to apply instead of the one set for `use`.
    package func shortage(
        of tenant: TenantID,
        weight: Int,
        for use: MemoryUse,
        limit: Int? = nil
    ) -> MemoryShortage? {
        let requester = MemoryBook.Requester(tenant: tenant, weight: max(1, weight), use: use)
        return book.withLock { $0.shortage(of: 1, for: requester, held: -1, limit: limit) }
    }

    /// Returns an error if memory is so scarce that the tenant's memory-intensive work has to stop; otherwise nil.
    ///
    /// It is meant for work that is not charged to the ledger, such as a search through many series.
    package func shortage(forLargeWorkOf tenant: TenantID) -> MemoryShortage? {
        book.withLock { $0.shortage(for: tenant, from: .short) }
    }

    /// Records the measured resident memory of the process, which may cancel a large request.
    package func note(residentSize: Int) {
        if let ending = book.withLock({ $0.note(residentSize: residentSize) }) {
            ending.end(ending.cause)
        }
    }

    func weight(of tenant: TenantID) -> Int {
        max(1, limits?.limits(for: tenant).tenantWeight ?? 1)
    }

    func take(_ bytes: Int, for claim: MemoryClaim) throws(MemoryShortage) {
        let (shortage, ending) = book.withLock { book in
            let held = (claim.whole ?? claim).size
            var shortage = book.shortage(of: bytes, for: claim.requester, held: held)
            shortage?.mayFitAlone = book.mayFitAlone(claim.requester, held: held, wanting: bytes)
            let isAtFault = shortage.map { $0.refusal != .crowded } ?? false
            let ending = isAtFault ? nil : book.chooseEnding(for: claim.requester, wanting: bytes)
            if shortage == nil { Self.add(bytes, to: claim, in: &book) }
            return (shortage, ending)
        }
        if let ending { ending.end(ending.cause) }
        if let shortage { throw shortage }
    }

    func add(_ bytes: Int, to claim: MemoryClaim) {
        book.withLock { Self.add(bytes, to: claim, in: &$0) }
    }

    func set(_ size: Int, for claim: MemoryClaim) {
        book.withLock { Self.add(size - claim.size, to: claim, in: &$0) }
    }

    private static func add(_ bytes: Int, to claim: MemoryClaim, in book: inout MemoryBook) {
        claim.held.add(bytes, ordering: .relaxed)
        claim.whole?.held.add(bytes, ordering: .relaxed)
        book.add(bytes, for: claim.requester)
        guard let end = claim.end else { return }
        book.add(
            bytes,
            to: ObjectIdentifier(claim),
            MemoryBook.Holder(requester: claim.requester, end: end)
        )
    }
}

extension MemoryClaim {
    fileprivate var requester: MemoryBook.Requester {
        .init(tenant: tenant, weight: weight, use: use)
    }
}
