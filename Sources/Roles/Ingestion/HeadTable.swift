internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Synchronization

/// The heads of all tenants of an ingester.
final class HeadTable: Sendable {
    private let settings: IngestionSettings
    private let limits: LimitsTable
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64
    private let ledger: MemoryLedger
    private let isTemporary: Bool
    /// The share of each tenant's series that this ingester holds, which is used to convert cluster-wide limits into
    /// local limits.
    let ringShare = Mutex(RingShare())
    private let state = Mutex(State())

    private struct State {
        var heads: [TenantID: TenantHead] = [:]
        /// Whether the heads accept no more samples.
        var isClosed = false
        /// Timestamp of the newest sample in any head that was removed, in milliseconds.
        var newestForgotten = Int64.min
        /// The latest uptime in milliseconds at which a removed head, or an earlier run of the ingester, may have
        /// flushed samples; see ``flushedAt(of:)``.
        var flushedAt = Int64.min
    }

    /// - Parameter isTemporary: Whether the heads only hold the writes that arrive during a replay; see ``ReplayGate``.
    init(
        settings: IngestionSettings,
        limits: LimitsTable,
        ledger: MemoryLedger,
        isTemporary: Bool = false,
        now: @escaping @Sendable () -> Int64
    ) {
        self.settings = settings
        self.ledger = ledger
        self.isTemporary = isTemporary
        self.limits = limits
        self.now = now
    }

    /// An empty table for the writes that arrive during a replay.
    func makeTemporary() -> HeadTable {
        HeadTable(settings: settings, limits: limits, ledger: ledger, isTemporary: true, now: now)
    }

    func existing(_ tenant: TenantID) -> TenantHead? { state.withLock { $0.heads[tenant] } }

    /// - Throws: ``IngesterError/overloaded(what:limit:)`` if the ingester has the maximum number of tenants.
    func head(of tenant: TenantID) throws(IngesterError) -> TenantHead {
        guard let head = head(of: tenant, limit: settings.maximumTenants, begin: now) else {
            throw .overloaded(what: "tenants", limit: settings.maximumTenants)
        }
        return head
    }

    /// The head of a tenant with samples in the log.
    ///
    /// These samples were already acknowledged, so the limit on tenants does not apply.
    func replayedHead(of tenant: TenantID) -> TenantHead? {
        head(of: tenant, limit: .max) { .min }
    }

    /// - Parameter begin: Returns the initial `storedThrough` of a new head, which must not be later than the arrival
    ///   of the head's first sample.
    private func head(of tenant: TenantID, limit: Int, begin: () -> Int64) -> TenantHead? {
        state.withLock { state in
            if let head = state.heads[tenant] { return head }
            guard state.heads.count < limit else { return nil }
            let head = TenantHead(
                tenant: tenant,
                settings: settings,
                limits: limits.limits(for: tenant),
                ledger: ledger,
                isTemporary: isTemporary,
                storedThrough: begin()
            )
            if state.isClosed { head.forget() }
            state.heads[tenant] = head
            return head
        }
    }

    /// Removes a head if it holds no data.
    ///
    /// A write that still holds a reference to the removed head will ask the table for a new head.
    ///
    /// - Returns: Whether the head was removed.
    func forgetIfEmpty(_ head: TenantHead) -> Bool {
        // Lock the head before the table. Otherwise the table would stay locked while this call waits for the head,
        // which would block all other tenants.
        head.state.withLock { own in
            own.isForgotten = own.holdsNothing
            guard own.isForgotten else { return false }
            let (newest, flushedAt) = (own.head.newestDropped, own.flushedAt)
            state.withLock { table in
                table.newestForgotten = max(table.newestForgotten, newest)
                table.flushedAt = max(table.flushedAt, flushedAt)
                if table.heads[head.tenant] === head { table.heads[head.tenant] = nil }
            }
            return true
        }
    }

    /// Removes a head that a checkpoint has restored only in part.
    func remove(_ head: TenantHead) { state.withLock { $0.heads[head.tenant] = nil } }

    /// Removes all heads, so that the log can be replayed from its beginning.
    func removeAll() { state.withLock { $0.heads = [:] } }

    /// An upper bound on the timestamps of a tenant's samples that have left memory, in milliseconds.
    ///
    /// The bound is not always exact, because only one timestamp is remembered for the removed heads of all tenants.
    func newestDropped(of tenant: TenantID) -> Int64 {
        let (head, forgotten) = state.withLock { ($0.heads[tenant], $0.newestForgotten) }
        return max(forgotten, head?.state.withReadLock { $0.head.newestDropped } ?? .min)
    }

    /// The timestamp of the newest sample of any tenant that has left memory, in milliseconds.
    var newestDropped: Int64 {
        let (heads, forgotten) = state.withLock { (Array($0.heads.values), $0.newestForgotten) }
        return heads.reduce(forgotten) { newest, head in
            max(newest, head.state.withReadLock { $0.head.newestDropped })
        }
    }

    /// An upper bound on the uptime at which flushed samples of a tenant last left memory, in milliseconds.
    func flushedAt(of tenant: TenantID) -> Int64 {
        let (head, forgotten) = state.withLock { ($0.heads[tenant], $0.flushedAt) }
        return max(forgotten, head?.state.withReadLock { $0.flushedAt } ?? .min)
    }

    /// Sets the time of the last flush to now for all tenants, because any of them may have been flushed recently.
    func noteFlushOfAll() { state.withLock { $0.flushedAt = settings.uptime() } }

    /// Makes all heads, including later ones, refuse samples.
    func close() {
        let heads = state.withLock { state in
            state.isClosed = true
            return state.heads.values
        }
        for head in heads { head.forget() }
    }

    /// All heads, in any order.
    var unordered: [TenantHead] { state.withLock { Array($0.heads.values) } }

    /// All heads, sorted by tenant.
    var all: [TenantHead] { state.withLock { $0.heads.values.sorted { $0.tenant < $1.tenant } } }
}
