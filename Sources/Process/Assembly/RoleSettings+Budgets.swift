internal import ClusterInterface
internal import Compaction
internal import Distribution
internal import Ingestion
internal import Machine
internal import Querying
internal import RemoteWrite
internal import Scheduling

extension RoleSettings {
    /// The roles that share the memory of a process.
    package enum Roles: Sendable {
        case all
        case distributor
        case ingester
        case querier
    }

    /// The bytes that a process needs besides its budgets: threads, connections, the ring.
    private static let fixedSize = 48 << 20

    /// Limits the memory budgets to fractions of ``resources``; see `docs/operation/limits.md#memory-of-a-process`.
    ///
    /// The budgets of all roles add up to more than the available memory, because they are rarely used at once. The
    /// ledger limits their sum.
    package mutating func fitBudgets(to roles: Roles) {
        let isShared = roles == .all
        ingestion.maximumMemory = isShared ? max(usable / 3, usable / 2 - 128 << 20) : usable / 2
        ingestion.maximumBlockMemory = usable / (isShared ? 12 : 8)
        // Building a block takes about four times as much memory as the block's largest series. The limit on the size
        // of a series is lower in a process with all roles, because such a process may flush and merge at the same
        // time.
        let seriesSize = usable / (isShared ? 48 : 16)
        ingestion.maximumSeriesSize = seriesSize
        lower(\.ingestion.pieceSize, to: callBufferSize)

        // A write request takes about three times its size in memory until its last replica has answered.
        let inFlight = usable / (roles == .distributor ? 6 : 12)
        lower(\.distributor.maximumInFlightBytes, to: inFlight)
        lower(\.distributor.maximumRequestSize, to: inFlight / 4)
        lower(\.distributor.requestLimits.maximumBodySize, to: inFlight / 2)
        lower(\.distributor.requestLimits.maximumKeyBytes, to: inFlight / 2)
        lower(\.distributor.requestLimits.maximumHistogramSize, to: inFlight)
        // Limit the series per request, so that the largest request still fits the in-flight limit. Half of that limit
        // is for the per-series memory, and the rest is for the body.
        let series = inFlight / 2 / DistributorSettings.bytesPerSeries
        lower(\.distributor.requestLimits.maximumSeries, to: series)
        lower(\.distributor.maximumInFlightRequests, to: usable / (256 << 10))
        lower(\.distributor.maximumKnownSeries, to: inFlight / 32)
        lower(\.distributor.maximumRelabeledSeries, to: inFlight / 128)
        lower(\.haTracker.maximumKeptBytes, to: inFlight / 2)

        let queries = usable / (isShared ? 3 : 2)
        lower(\.querying.maximumMemory, to: queries)
        lower(\.querying.maximumQueryMemory, to: queries)
        lower(\.querying.cacheSize, to: queries / 6)
        lower(\.compactor.maximumBlockSize, to: queries / 12)
        lower(\.compactor.maximumSeries, to: queries / 1024)
        lower(\.compactor.maximumSeriesSize, to: seriesSize)
        lower(\.compactor.maximumInputSize, to: usable / 3)
    }

    /// Creates the memory ledger, and sets the memory limits that are not configurable.
    ///
    /// Each role adds its own limits later.
    func makeLedger(limits: LimitsTable) -> MemoryLedger {
        let budget = usable / 5 * 4
        let ledger = MemoryLedger(processSize: resources.memory, budget: budget, limits: limits)
        // This limit applies to an ingester's query responses; a querier replaces it with the value of its own setting.
        ledger.setLimit(usable / 3, for: .queries)
        ledger.setLimit(usable / 8, for: .requests)
        ledger.setLimit(usable / 12, for: .responses)
        ledger.setLimit(usable / 6, for: .rules)
        ledger.setLimit(usable / 6, for: .definitions)
        ledger.setLimit(usable / 8, for: .notifications)
        ledger.setLimit(usable / 8, for: .connections)
        ledger.setLimit(
            min(resources.memory, .max / 4) * 4,
            key: "four times process.memory",
            for: .spool
        )
        return ledger
    }

    /// The bytes that are divided into budgets.
    private var usable: Int { max(resources.memory - Self.fixedSize, resources.memory / 2) }

    /// The maximum size in bytes of each write queue: the queue of the log, and the queue of each RPC stream.
    package var writeQueueSize: Int { min(64 << 20, resources.memory / 16) }

    /// The size in bytes of each buffer of a read RPC.
    ///
    /// The size is kept small, because these buffers are not charged to the memory ledger, and twenty concurrent
    /// queries may use 200 of them.
    package var callBufferSize: Int { max(resources.memory / 2048, 128 << 10) }

    private mutating func lower(_ budget: WritableKeyPath<Self, Int>, to most: Int) {
        self[keyPath: budget] = min(self[keyPath: budget], most)
    }
}
