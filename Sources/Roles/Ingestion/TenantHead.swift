internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Synchronization
internal import WriteAheadLog

/// One tenant's head, exemplars and metadata, with their lock and the state of their flushes.
final class TenantHead: Sendable {
    let tenant: TenantID
    let seed: TenantSeed
    /// Whether the head only holds the writes that arrive during a replay; see ``ReplayGate``.
    let isTemporary: Bool
    let state: ReadWriteLock<State>
    let memory: HeadMemory
    /// A unique number that distinguishes this head from earlier heads of the same tenant.
    let number = TenantHead.count.add(1, ordering: .relaxed).newValue

    private static let count = Atomic(0)

    /// How far the clock may step back, in milliseconds, before the recorded progress of flushes is distrusted.
    ///
    /// Clocks may be wrong by five seconds in either direction.
    static let clockTolerance: Int64 = 10_000

    /// Everything that the lock protects.
    struct State: ~Copyable {
        var head: Head
        var exemplars: ExemplarRing
        var metadata: MetadataTable
        var schedule: FlushSchedule
        /// The encoder of log records, which is reused for all batches so that its buffers keep their capacity.
        var encoder = LogRecordEncoder()
        /// Maps the log's series references to the series of this head; used only during the replay.
        var replayed = ReplayedReferences()
        var restored = RestoredSeries()
        /// The ``RepeatedSamples/key(_:_:)`` of each sample that the replay found twice in the log.
        ///
        /// Replayed withdrawals do not remove these samples. A sample is logged twice if its second write arrived
        /// during a replay, when the ingester did not know of the first write yet.
        var loggedTwice: Set<UInt64> = []
        /// Cuts whose blocks are not all stored yet, oldest first.
        var pendingCuts: [UInt64] = []
        /// For each cut, when this ingester stored its own share of it, in milliseconds since the Unix epoch.
        var sharedCuts: [UInt64: Int64] = [:]
        /// The progress of each cut that needs more than one turn of a flush.
        var cutProgress: [UInt64: CutProgress] = [:]
        /// Blocks that were sent for pending cuts, and may have been committed although no confirmation arrived.
        ///
        /// The ingester stores their series again, because it has no copy of these blocks that it could restore after a
        /// database failover.
        var unconfirmedBlocks: Set<BlockID> = []
        /// The pending cuts that were restored from an earlier run, for which ``unconfirmedBlocks`` is not known.
        var replayedCuts: Set<UInt64> = []
        /// Whether the head accepts nothing any more, because it was removed from its table or the table was closed.
        var isForgotten = false
        /// Whether series are being removed in slices; a checkpoint waits until the removal has ended, because each
        /// slice would interrupt the checkpoint.
        var isRemovingSeries = false
        var backoff = FlushBackoff()
        var recent = RecentSamples()
        /// The changes to the samples; changes during a replay are not recorded, because nothing reads the head then.
        var changes = SampleChanges()
        /// All samples that were received before this time are in blocks; milliseconds since the Unix epoch.
        ///
        /// It is `Int64.min` if no such time is known.
        var storedThrough: Int64
        var arrivals = ArrivalTimes()
        /// The uptime at which flushed samples last left memory, in milliseconds.
        var flushedAt = Int64.min

        /// The approximate size in memory, in bytes.
        var approximateSize: Int {
            head.statistics.approximateBytes + exemplars.size + metadata.size + changes.size + 12
                * loggedTwice.capacity
        }

        /// Whether the head may be removed without losing anything.
        var holdsNothing: Bool {
            head.seriesCount == 0 && pendingCuts.isEmpty
                && exemplars.oldestSegmentNeeded == nil && metadata.count == 0
        }

        /// Resets the recorded times of cuts and flushes if they lie in the future, because the clock was set back.
        ///
        /// Without the reset, two things would go wrong until the clock has caught up: no window would be due, and new
        /// samples would count as already stored. The next complete flush records the times again.
        mutating func forgetProgress(aheadOf now: Int64) {
            let latest = now + TenantHead.clockTolerance
            schedule.forgetCut(after: latest)
            arrivals.forget(after: latest)
            if storedThrough > latest { storedThrough = .min }
        }
    }

    /// - Parameter storedThrough: The time at which the head begins to accept samples; `Int64.min` if the head is
    ///   rebuilt from the log.
    init(
        tenant: TenantID,
        settings: IngestionSettings,
        limits: TenantLimits,
        ledger: MemoryLedger,
        isTemporary: Bool = false,
        storedThrough: Int64
    ) {
        self.tenant = tenant
        self.isTemporary = isTemporary
        seed = TenantSeed(tenant)
        memory = HeadMemory(of: tenant, in: ledger)
        var exemplars = ExemplarRing(limit: limits.exemplars(with: RingShare()))
        var metadata = MetadataTable(
            maximumMetrics: settings.maximumMetadata,
            maximumEntriesPerMetric: settings.maximumMetadataPerMetric
        )
        exemplars.maximumSize = MemoryMarks(limit: settings.maximumMemory).annotationSize
        metadata.maximumSize = exemplars.maximumSize
        var layout = HeadSettings()
        layout.windowDuration = settings.blockDuration
        state = ReadWriteLock(
            State(
                head: Head(settings: layout),
                exemplars: exemplars,
                metadata: metadata,
                schedule: FlushSchedule(
                    blockDuration: settings.blockDuration,
                    flushDelay: settings.flushDelay
                        + FlushSchedule.offset(of: tenant, within: settings.flushSpread)
                ),
                storedThrough: storedThrough
            )
        )
    }

    /// Measures the size of the head, reports it to the memory ledger, and returns it.
    @discardableResult
    func measure() -> Int {
        let (size, overhead) = state.withReadLock { ($0.approximateSize, $0.head.flushOverhead) }
        // Exclude the extra memory that a running flush uses, because a flush that is meant to free memory must not
        // cause more refusals. This overhead can be large: a series with one sample grows by a third when it is cut.
        memory.set(max(0, size - overhead))
        return size
    }

    /// Makes the head refuse all further writes.
    ///
    /// A write that still holds a reference to this head then asks the ``ReplayGate`` which heads to use.
    func forget() { state.withLock { $0.isForgotten = true } }
}
