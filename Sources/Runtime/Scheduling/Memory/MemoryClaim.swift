package import MetricsModel
package import PromQL
internal import Synchronization

/// The bytes that one request, head, cache or rule group holds in the ``MemoryLedger``.
///
/// The bytes are released when the claim is deinitialised. Several threads may use the same claim.
package final class MemoryClaim: Sendable {
    package let tenant: TenantID
    let use: MemoryUse
    /// Cancels the claim's owner so that it releases its memory soon; nil if the owner cannot be cancelled.
    let end: (@Sendable (MemoryShortage) -> Void)?
    /// The size of the claim in bytes.
    ///
    /// Only the ledger changes this value, and only under the ledger's lock, so that the value always agrees with the
    /// ledger's totals.
    let held = Atomic(0)
    /// The parent claim, if this claim was created by ``part()``; otherwise nil.
    let whole: MemoryClaim?
    private let ledger: MemoryLedger
    private let tenantWeight: Atomic<Int>

    init(
        of tenant: TenantID,
        for use: MemoryUse,
        in ledger: MemoryLedger,
        partOf whole: MemoryClaim? = nil,
        end: (@Sendable (MemoryShortage) -> Void)?
    ) {
        self.tenant = tenant
        self.use = use
        self.ledger = ledger
        self.whole = whole
        self.end = end
        tenantWeight = Atomic(ledger.weight(of: tenant))
    }

    deinit { if size != 0 { ledger.add(-size, to: self) } }

    /// The bytes that are held now.
    package var size: Int { held.load(ordering: .relaxed) }

    var weight: Int { tenantWeight.load(ordering: .relaxed) }

    /// Reserves bytes before they are allocated; throws if the ledger refuses them.
    package func take(_ bytes: Int) throws(MemoryShortage) {
        guard bytes > 0 else { return }
        try ledger.take(bytes, for: self)
    }

    /// Grows the claim to at least `size` bytes.
    package func cover(_ size: Int) throws(MemoryShortage) { try take(size - self.size) }

    /// Adds bytes without checking any limit; a negative number releases bytes.
    package func add(_ bytes: Int) {
        guard bytes != 0 else { return }
        ledger.add(bytes, to: self)
    }

    /// Replaces an estimate by a measured size.
    package func set(_ size: Int) {
        tenantWeight.store(ledger.weight(of: tenant), ordering: .relaxed)
        ledger.set(size, for: self)
    }

    /// Creates an empty child claim, whose bytes count towards this claim until the child is deinitialised.
    package func part() -> MemoryClaim {
        MemoryClaim(of: tenant, for: use, in: ledger, partOf: whole ?? self, end: nil)
    }

    /// Returns an account through which parsing, fetching and evaluation charge this claim, up to `limit` bytes.
    package func account(named name: String, limit: Int) -> MemoryAccount {
        let step = min(BufferedClaim.largestStep, ledger.limit(of: use) / 1024)
        return MemoryAccount(name: name, limit: limit, source: BufferedClaim(self, step: step))
    }
}

/// Reserves memory in batches, so that query threads rarely wait for the ledger's lock.
private final class BufferedClaim: MemorySource {
    static let largestStep = 64 << 10

    private let claim: MemoryClaim
    private let step: Int
    /// The bytes that are reserved in the ledger but not used by any charge.
    private let spare = Atomic(0)

    init(_ claim: MemoryClaim, step: Int) {
        self.claim = claim
        self.step = step
    }

    deinit { claim.add(-spare.load(ordering: .relaxed)) }

    func charge(_ bytes: Int) throws(MemoryLimitExceeded) {
        guard spare.subtract(bytes, ordering: .relaxed).newValue < 0 else { return }
        defer { spare.add(bytes, ordering: .relaxed) }
        do {
            try claim.take(bytes + step)
        } catch {
            // If the request might fit once other requests have finished, cancel it and give the shortage as the cause.
            // That cause marks the failure as temporary, so the request can be retried.
            if error.refusal != .limit || error.mayFitAlone { claim.end?(error) }
            throw MemoryLimitExceeded(
                name: error.key,
                limit: error.limit,
                needed: error.needed,
                holdings: error.holdings
            )
        }
        spare.add(step, ordering: .relaxed)
    }

    func release(_ bytes: Int) {
        guard spare.add(bytes, ordering: .relaxed).newValue > 2 * step else { return }
        claim.add(-spare.exchange(0, ordering: .relaxed))
    }
}
