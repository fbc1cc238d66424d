public import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Synchronization
internal import Telemetry
internal import WriteAheadLog

/// Holds the recent samples of the series that the ring assigns to this ingester.
///
/// A write is added to the tenant's head and to the log under one lock, and is acknowledged once the log reports it as
/// durable. The log's sync mode decides whether that includes an fsync. Windows that are over are stored as blocks, and
/// then removed from memory and log.
public final class Ingester: IngesterClient {
    let settings: IngestionSettings
    let limits: LimitsTable
    let journal: IngesterLog
    let workers: any WorkerPool
    /// Returns the current time in milliseconds since the Unix epoch.
    let now: @Sendable () -> Int64
    let metrics = IngestionMetrics()
    let heads: HeadTable
    let flusher: Flusher
    let replayer: Replayer
    let ledger: MemoryLedger
    let marks: MemoryMarks
    let labelAnswers: LabelAnswers
    /// The most recently reported client that writes each series; see ``exchangeSenders(_:of:)``.
    let senders: ShardedCache<Fingerprint, String>
    /// See ``setSeenRing(instances:departure:)``.
    let seenRing = Mutex((instances: Set<ByteString>(), departure: Int64.min))
    /// The initial change number of this run of the ingester, chosen at random; see ``SampleChange/number``.
    let firstChange: UInt64
    /// The number of the latest change to the samples of any tenant.
    let latestChange: Atomic<UInt64>
    /// When the ingester last began to accept reads or writes, in milliseconds since the Unix epoch.
    let servingSince = Mutex<Int64?>(nil)
    private let storedBefore: Mutex<StoredPast>
    let heartbeats = Mutex(RuleHeartbeats())
    private let callbacks = Mutex(Callbacks())
    /// The backoff for early flushes that failed to free enough memory.
    let relief = Mutex(FlushBackoff())
    let repeated = Mutex(RepeatedSamples())

    /// - Parameters:
    ///   - limits: The limits of all tenants, which are read again for each batch.
    ///   - flushShare: Returns the series that this ingester stores first, or nil if there is only one copy of each
    ///     series. It is called for each flush of a tenant.
    public init(
        settings: IngestionSettings,
        limits: LimitsTable = LimitsTable(),
        log: any SampleLog,
        store: any BlockStore,
        workers: any WorkerPool,
        now: @escaping @Sendable () -> Int64,
        flushShare: @escaping @Sendable () -> FlushShare? = { nil }
    ) {
        self.settings = settings
        self.limits = limits
        self.workers = workers
        self.now = now
        storedBefore = Mutex(StoredPast(unknownBefore: now(), newest: .min))
        firstChange = .random(in: 0...UInt64.max / 2)
        latestChange = Atomic(firstChange)
        marks = MemoryMarks(limit: settings.maximumMemory)
        ledger = settings.ledger ?? MemoryLedger(limits: limits)
        ledger.setLimit(marks.limit, key: "ingester.maxMemory", for: .samples)
        labelAnswers = LabelAnswers(size: max(marks.limit / 16, 1 << 20), in: ledger)
        senders = ShardedCache(limit: marks.limit / 64, in: ledger)
        heads = HeadTable(settings: settings, limits: limits, ledger: ledger, now: now)
        journal = IngesterLog(log, now: now)
        replayer = Replayer(heads: heads, journal: journal, metrics: metrics)
        flusher = Flusher(
            heads: heads,
            journal: journal,
            publisher: CutPublisher(
                settings: settings,
                store: store,
                workers: workers,
                metrics: metrics,
                ledger: ledger
            ),
            limits: limits,
            now: now,
            share: flushShare
        )
    }

    var log: any SampleLog { journal.log }

    /// Whether the ingester accepts writes and reads.
    public var life: MemberLife { journal.life }

    /// Changes whether the ingester accepts writes and reads.
    ///
    /// If the ingester stops accepting writes, the samples that are already in a head can still be read, and later
    /// flushes include them.
    public func setLife(_ life: MemberLife) {
        // Act as if all tenants had just been flushed, because the previous run may have flushed just before it ended.
        // Responses then tell queriers not to rely on their cached list of blocks.
        if life.takesReads, !self.life.takesReads { heads.noteFlushOfAll() }
        if life.takesReads && !self.life.takesReads || life.takesWrites && !self.life.takesWrites {
            servingSince.withLock { $0 = now() }
        }
        journal.lifecycle.withLock { $0 = life }
    }

    /// Information about the samples that earlier runs have stored.
    var past: StoredPast { storedBefore.withLock { $0 } }

    /// Sets the information about the samples that earlier runs of this ingester have stored in blocks.
    ///
    /// Call it before the first read. By default nothing is known about these samples.
    public func setPast(_ past: StoredPast) { storedBefore.withLock { $0 = past } }

    /// Sets the share of each tenant's series that this ingester holds, which is used to convert cluster-wide limits
    /// into local limits.
    public func setRingShare(_ share: RingShare) { heads.ringShare.withLock { $0 = share } }

    /// Sets what this ingester knows of the ring, for queriers that cannot read the ring themselves.
    ///
    /// - Parameters:
    ///   - instances: The ingesters that may hold samples.
    ///   - departure: The latest time at which a former member may have left the ring; see `ReadSet.knownSince`.
    package func setSeenRing(instances: [String], departure: Int64) {
        seenRing.withLock { $0 = (Set(instances.map { ByteString($0) }), departure) }
    }

    /// Sets the function that implements ``logStamp(lastSeen:)``.
    ///
    /// The function is supplied from outside, because only the code that manages the disk knows the log's stamp.
    package func compareStamps(with compare: @escaping @Sendable (Int64) -> Int64) {
        callbacks.withLock { $0.compareStamp = compare }
    }

    public func logStamp(lastSeen: Int64) -> Int64 {
        callbacks.withLock { $0 }.compareStamp(lastSeen)
    }

    /// Adds a check that each write has to pass before it is stored.
    package func admitWrites(with admit: @escaping @Sendable (WriteBatch) async throws -> Void) {
        callbacks.withLock { $0.writeChecks.append(Callbacks.WriteCheck(admit: admit)) }
    }

    package func observeMissedWrites(_ body: @escaping @Sendable (_ instance: String) -> Void) {
        callbacks.withLock { $0.onMissedWrites = body }
    }

    public func noteMissedWrites(of instance: String) {
        callbacks.withLock { $0 }.onMissedWrites(instance)
    }

    public func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        if batch.withdrawnReceipt == nil {
            for check in callbacks.withLock({ $0.writeChecks }) { try await check.admit(batch) }
        }
        let life = life
        // A stopping ingester still accepts withdrawals, so that its last writes can be withdrawn until they are
        // flushed.
        guard life.takesWrites || life.takesReads && batch.withdrawnReceipt != nil else {
            throw IngesterError.notAcceptingWrites(state: life.name)
        }
        guard batch.isConsistent else {
            throw IngesterError.invalidRequest("the columns of the batch do not match")
        }
        if let receipt = batch.withdrawnReceipt { return try await withdraw(batch, since: receipt) }
        let limits = limits.limits(for: batch.tenant)
        try checkMemory(forWriteOf: batch.tenant, weight: limits.tenantWeight)
        guard log.hasRoom else {
            throw IngesterError.storageFailed("the disk of the log does not keep up")
        }
        guard batch.rowCount > 0 || !batch.metadata.isEmpty else { return WriteAnswer() }
        let append = try await traced("append to head") { span in
            span?.set("engram.series", batch.rowCount)
            return try await self.append(batch, limits)
        }
        for ticket in append.tickets { try await journal.wait(for: ticket) }
        metrics.samplesAppended.increment(by: append.storedCount)
        metrics.samplesDuplicate.increment(by: append.duplicates)
        if let failure = append.failure { throw failure }
        return append.answer
    }

    private func append(
        _ batch: WriteBatch,
        _ limits: TenantLimits
    ) async throws(IngesterError) -> BatchAppend {
        let first = try await replayer.gate.heads(heads).head(of: batch.tenant)
        // Series limits do not apply during a replay, because temporary heads cannot tell which series are new.
        var append = BatchAppend(
            batch: batch,
            seed: first.seed,
            now: now(),
            lateWindow: limits.lateWindowMilliseconds,
            limits: first.isTemporary
                ? .none : SeriesLimits(limits, share: heads.ringShare.withLock { $0 })
        )
        append.answer.receipt = repeated.withLock { $0.makeReceipt() }
        if !first.isTemporary {
            append.memoryRefusal = refusal(ofNewSeries: batch.tenant, weight: limits.tenantWeight)
        }
        // Estimate the head's growth with each batch. `watchMemory` runs only once a second, which is too slow to stop
        // a flood of new series.
        let isMeasured = first.memory.charge(batch, step: marks.step)
        var tenant = first
        defer { if isMeasured || tenant !== first { tenant.measure() } }
        while try !appendSlice(of: &append, to: tenant) {
            await Task.yield()
            tenant = try await replayer.gate.heads(heads).head(of: batch.tenant)
        }
        return append
    }

    /// Adds the next slice of a batch to the head and the log under the head's lock, so that both get samples in the
    /// same order.
    ///
    /// - Returns: Whether the batch is finished. If the head was removed from the table, nothing is appended.
    private func appendSlice(
        of append: inout BatchAppend,
        to tenant: TenantHead
    ) throws(IngesterError) -> Bool {
        let batch = append.batch
        return try tenant.state.withLock { state throws(IngesterError) in
            guard !state.isForgotten else { return false }
            // Check again under the head's lock that the ingester accepts writes. A flush that begins after writes were
            // stopped then gets the lock only after the last accepted write, and so includes all accepted samples.
            let life = life
            guard life.takesWrites else { throw .notAcceptingWrites(state: life.name) }
            // Check the log under the lock too, so that no sample is added between the flush in `recoverLog` and the
            // moment when the log works again.
            if let cause = log.failureReason {
                throw .notAcceptingWrites(state: "read only, its log failed: \(cause)")
            }
            let lookupSize = state.head.lookupSize
            append.runSlice(on: &state.head, segment: log.currentSegment)
            // Charge the memory of out-of-order lookups here, because only the head can tell which samples are out of
            // order.
            if case let growth = state.head.lookupSize - lookupSize, growth > 0 {
                tenant.memory.add(growth)
            }
            if !append.repeated.isEmpty { repeated.withLock { $0.add(append.repeated) } }
            append.stored.note(
                in: &state.changes,
                number: latestChange.add(1, ordering: .relaxed).newValue
            )
            var ticket: LogTicket?
            if append.isFinished, !batch.exemplarEnds.isEmpty || !batch.metadata.isEmpty {
                ticket = appendExemplars(of: &append, to: &state)
            }
            // Log a slice even if it has only duplicate samples. The original samples may not be durable yet, so the
            // response has to wait for a sync.
            if append.stored.count + append.duplicates > 0 {
                state.recent.note(
                    append.stored.count,
                    newest: append.newestTimestamp,
                    isFromClient: batch.isFromClient,
                    at: append.now
                )
                ticket = record(append, of: &state)
            }
            if let ticket { append.tickets.append(ticket) }
            return append.isFinished
        }
    }

    /// Writes the samples of a slice to the log; the record is encoded again if the log has begun another segment.
    private func record(_ append: BatchAppend, of state: inout TenantHead.State) -> LogTicket {
        var segment = append.segment
        while true {
            let (bytes, definitionsSize) = append.stored.record(
                of: &state.head,
                segment: segment,
                with: &state.encoder
            )
            if let ticket = log.append(bytes, definitionsSize: definitionsSize, encodedFor: segment)
            {
                journal.noteAppended(ticket, size: bytes.count - definitionsSize)
                return ticket
            }
            segment = log.currentSegment
        }
    }

    /// - Returns: The ticket of the last exemplar or metadata record; nil if none was logged.
    private func appendExemplars(
        of append: inout BatchAppend,
        to state: inout TenantHead.State
    ) -> LogTicket? {
        var exemplars = ExemplarAppend(append)
        exemplars.run(
            on: &state,
            limits: limits.limits(for: append.batch.tenant),
            share: heads.ringShare.withLock { $0 },
            settings: settings,
            answer: &append.answer
        )
        var ticket: LogTicket?
        for record in exemplars.records { ticket = journal.append(record) }
        metrics.exemplarsAppended.increment(by: exemplars.exemplarsStored)
        metrics.metadataOfNewMetrics.increment(by: exemplars.metadataOfNewMetrics)
        metrics.metadataOfFullMetrics.increment(by: exemplars.metadataOfFullMetrics)
        return ticket
    }
}

/// Wraps the closures, because a mutex must not hold a closure directly.
///
/// If a mutex held a closure directly, each access would wrap the closure in another thunk, and calling it would
/// eventually overflow the stack.
private struct Callbacks {
    var compareStamp: @Sendable (Int64) -> Int64 = { _ in 0 }
    var onMissedWrites: @Sendable (String) -> Void = { _ in }
    var writeChecks: [WriteCheck] = []

    struct WriteCheck {
        let admit: @Sendable (WriteBatch) async throws -> Void
    }
}
