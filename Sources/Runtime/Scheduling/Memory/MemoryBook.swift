internal import MetricsModel

/// The state of the ``MemoryLedger``; it decides which tenant to refuse and which request to cancel.
struct MemoryBook {
    /// How near the resident memory of the process is to its limit.
    enum Pressure: Comparable {
        case none
        /// At 80 % memory use or more, large requests are cancelled.
        case short
        /// At 90 % memory use or more, tenants that hold a lot of memory are refused.
        ///
        /// A tenant is refused if two conditions are met: it holds at least 1/32 of the process's memory limit, and its
        /// memory per unit of weight is at least the average over all tenants.
        case critical
        /// At 95 % memory use or more, every tenant is refused additional memory.
        case exhausted
    }

    /// The originator of a request for memory.
    struct Requester {
        let tenant: TenantID
        let weight: Int
        let use: MemoryUse
    }

    /// A request that can be cancelled to free memory for others.
    struct Holder {
        let requester: Requester
        let end: @Sendable (MemoryShortage) -> Void
        var size = 0
        var isEnding = false
    }

    /// The callback that cancels a request, and the shortage to pass to it.
    typealias Ending = (end: @Sendable (MemoryShortage) -> Void, cause: MemoryShortage)

    private struct Page {
        var key = MemoryBook.processKey
        var limit = Int.max
        var shares = TenantShares()
    }

    private static let processKey = "process.memory"
    /// The minimum size in bytes of a request that is worth cancelling to free memory.
    private static let largeRequest = 1 << 20

    private let processSize: Int
    private var uses = MemoryUse.allCases.map { _ in Page() }
    /// The limit and the per-tenant totals for the sum of all uses except `spool`, which is on disk.
    private var whole = Page()
    private var holders: [ObjectIdentifier: Holder] = [:]
    private(set) var pressure = Pressure.none
    private var residentSize = 0

    init(processSize: Int, budget: Int) {
        self.processSize = processSize
        whole.limit = budget
    }

    func limit(of use: MemoryUse?) -> Int { page(use).limit }

    func size(of use: MemoryUse?) -> Int { page(use).shares.total }

    func peak(of use: MemoryUse?) -> Int { page(use).shares.peak }

    var tenants: Set<TenantID> { Set(uses.lazy.flatMap(\.shares.tenants)) }

    func sizes(of tenant: TenantID) -> [MemoryUse: Int] {
        var sizes: [MemoryUse: Int] = [:]
        for use in MemoryUse.allCases { sizes[use] = uses[use.rawValue].shares.amount(of: tenant) }
        return sizes
    }

    mutating func setLimit(_ limit: Int, key: String, for use: MemoryUse) {
        (uses[use.rawValue].limit, uses[use.rawValue].key) = (limit, key)
    }

    mutating func add(_ bytes: Int, for requester: Requester) {
        uses[requester.use.rawValue].shares.add(
            bytes,
            to: requester.tenant,
            weight: requester.weight
        )
        guard requester.use != .spool else { return }
        whole.shares.add(bytes, to: requester.tenant, weight: requester.weight)
    }

    /// Attributes bytes to a cancellable request.
    mutating func add(_ bytes: Int, to id: ObjectIdentifier, _ holder: @autoclosure () -> Holder) {
        holders[id, default: holder()].size += bytes
        if holders[id]?.size == 0 { holders[id] = nil }
    }

    /// Returns the reason why a claim may not grow by `bytes`; nil if it may.
    ///
    /// - Parameters:
    ///   - held: The bytes that the claim holds already.
    ///   - limit: A limit in bytes to apply instead of the one set for the requester's ``MemoryUse``.
    func shortage(
        of bytes: Int,
        for requester: Requester,
        held: Int,
        limit: Int? = nil
    ) -> MemoryShortage? {
        let isOnlyClaim = requester.use.allowsOneLargeClaim && size(of: requester.use) == held
        if !isOnlyClaim,
            let found = shortage(of: bytes, for: requester, in: requester.use, limit: limit)
        {
            return found
        }
        guard requester.use != .spool else { return nil }
        if !requester.use.isWriting, let found = shortage(of: bytes, for: requester, in: nil) {
            return found
        }
        // Do not refuse a tenant that holds little memory, unless memory is exhausted. The check below compares the
        // tenant with the average over all tenants. Just after a large request has ended, that average can be so low
        // that even a small tenant exceeds it.
        guard
            pressure == .exhausted || whole.shares.amount(of: requester.tenant) >= processSize / 32
        else { return nil }
        return shortage(for: requester.tenant, from: .critical)
    }

    /// Why a tenant is refused because of memory pressure in the whole process; nil if it is not refused.
    ///
    /// - Parameter level: The lowest pressure at which tenants are refused. At exactly this pressure, only tenants that
    ///   hold at least the average are refused. At any higher pressure, all tenants are refused.
    func shortage(for tenant: TenantID, from level: Pressure) -> MemoryShortage? {
        guard pressure >= level else { return nil }
        let isLarge = whole.shares.isAboveAverage(tenant)
        guard isLarge || pressure > level else { return nil }
        return processShortage(for: tenant, isLarge ? .limit : .crowded)
    }

    /// Chooses a request to cancel if granting `bytes` would exceed a limit.
    ///
    /// Only a request of a tenant that holds more than its share is chosen. The limit of the requester's ``MemoryUse``
    /// is checked first, and then the limit on the sum of all uses.
    mutating func chooseEnding(for requester: Requester, wanting bytes: Int) -> Ending? {
        for use in [requester.use, nil] where bytes > limit(of: use) - size(of: use) {
            let (page, inside) = (
                page(use), holders.filter { use == nil || $0.value.requester.use == use }
            )
            // Count the memory of cancelled requests as free already. Those requests need some time to release their
            // memory, and no further request should be cancelled for the same shortage meanwhile.
            let returning = inside.values.reduce(0) { $0 + ($1.isEnding ? $1.size : 0) }
            guard bytes - returning > page.limit - page.shares.total,
                let (id, holder) = Self.largest(of: inside, by: page.shares),
                holder.requester.tenant != requester.tenant || requester.use.isWriting
            else { continue }
            var shares = page.shares
            shares.add(bytes, to: requester.tenant, weight: requester.weight)
            let other = holder.requester
            let refusal = shares.refusal(
                of: 0,
                to: other.tenant,
                weight: other.weight,
                limit: page.limit
            )
            guard let refusal, refusal != .crowded else { continue }
            let cause = describe(refusal, of: bytes, for: other.tenant, in: use, page.limit)
            return end(id, holder, cause)
        }
        return nil
    }

    /// Records the measured resident memory and, near the limit, chooses a large request to cancel.
    mutating func note(residentSize size: Int) -> Ending? {
        residentSize = size
        let percent = size / max(1, processSize / 100)
        pressure =
            percent >= 95 ? .exhausted : percent >= 90 ? .critical : percent >= 80 ? .short : .none
        guard pressure > .none else { return nil }
        let large = holders.filter { $0.value.size > Self.largeRequest }
        guard let (id, holder) = Self.largest(of: large, by: page(.queries).shares) else {
            return nil
        }
        return end(id, holder, processShortage(for: holder.requester.tenant, .limit))
    }

    /// Whether a refused claim might succeed once the tenant's other claims are released.
    ///
    /// Two conditions must hold. First, the claim's wanted size, `held + bytes`, must not exceed the limit of its
    /// ``MemoryUse``. Second, the tenant's other claims for that use must hold more than an eighth of `held`.
    func mayFitAlone(_ requester: Requester, held: Int, wanting bytes: Int) -> Bool {
        let others = uses[requester.use.rawValue].shares.amount(of: requester.tenant) - held
        return bytes <= limit(of: requester.use) - held && others > held / 8
    }

    private mutating func end(
        _ id: ObjectIdentifier,
        _ holder: Holder,
        _ cause: MemoryShortage
    ) -> Ending {
        holders[id]?.isEnding = true
        var cause = cause
        cause.mayFitAlone = mayFitAlone(holder.requester, held: holder.size, wanting: 0)
        return (holder.end, cause)
    }

    private func page(_ use: MemoryUse?) -> Page { use.map { uses[$0.rawValue] } ?? whole }

    private func shortage(
        of bytes: Int,
        for requester: Requester,
        in use: MemoryUse?,
        limit: Int? = nil
    ) -> MemoryShortage? {
        let limit = limit ?? self.limit(of: use)
        guard bytes > limit - size(of: use) else { return nil }
        return page(use).shares.refusal(
            of: bytes,
            to: requester.tenant,
            weight: requester.weight,
            limit: limit
        )
        .map { describe($0, of: bytes, for: requester.tenant, in: use, limit) }
    }

    private func describe(
        _ refusal: TenantShares.Refusal,
        of bytes: Int,
        for tenant: TenantID,
        in use: MemoryUse?,
        _ limit: Int
    ) -> MemoryShortage {
        MemoryShortage(
            use: use,
            key: page(use).key,
            limit: limit,
            needed: size(of: use) + bytes,
            refusal: refusal,
            sizes: sizes(of: tenant)
        )
    }

    private func processShortage(
        for tenant: TenantID,
        _ refusal: TenantShares.Refusal
    ) -> MemoryShortage {
        MemoryShortage(
            use: nil,
            key: Self.processKey,
            limit: processSize,
            needed: residentSize,
            refusal: refusal,
            sizes: sizes(of: tenant)
        )
    }

    /// Chooses the tenant that holds the most memory relative to its weight, and returns its largest request.
    ///
    /// Requests that have already been cancelled are ignored.
    private static func largest(
        of holders: [ObjectIdentifier: Holder],
        by shares: TenantShares
    ) -> (ObjectIdentifier, Holder)? {
        func rank(_ holder: Holder) -> (Int, Int) {
            (shares.amount(of: holder.requester.tenant) / holder.requester.weight, holder.size)
        }
        return holders.filter { !$0.value.isEnding }.max { rank($0.value) < rank($1.value) }
            .map { ($0.key, $0.value) }
    }
}
