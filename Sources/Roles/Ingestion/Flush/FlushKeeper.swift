public import ClusterInterface
internal import CoreMetrics
public import MetricsModel
internal import Synchronization
internal import Telemetry

/// A block store that keeps flushed blocks for a while, and stores them again if a database failover has lost them.
///
/// ``FlushJournal`` decides which blocks are kept and which may be lost; see `docs/design/failover.md`.
public final class FlushKeeper: BlockStore {
    /// The time and size limits for keeping flushed blocks.
    public struct Settings: Sendable {
        /// How long blocks and deletion requests are kept, in milliseconds.
        public var duration: Int64 = 900_000
        /// The maximum total size in bytes of the local copies of blocks; beyond it, the oldest copies are removed
        /// first.
        public var maximumSize = 4 << 30

        public init() {}
    }

    /// The result of checking whether the database has lost anything in a failover.
    public struct Report: Sendable, Equatable {
        /// Whether the database has lost commits that this ingester knew of.
        public var wentBack = false
        public var blocksStoredAgain = 0
        public var deletionsOrderedAgain: [SeriesDeletion] = []
        /// The recorded losses of data that could not be stored again.
        public var losses: [DataLoss] = []
        /// The latest error of the archive since the last report; nil if there was none.
        public var archiveFailure: String?
        /// The error with which the database keeps refusing the lost blocks of a tenant, for each such tenant.
        package var refusals: [TenantID: String] = [:]
    }

    struct State {
        var journal: FlushJournal
        /// The journal's ``FlushNotes`` as they were last saved in the archive.
        var saved: FlushNotes
        /// See ``StoreStatus/deletionsSeen``.
        var deletionsSeen: Int64 = 0
        /// The database term (one run of the database server) in which this process last completed
        /// ``FlushKeeper/check()``.
        var checkedTerm: String?
        /// The database's time at the last completed check of this process.
        var checkedAt = Int64.max
        /// The report that accumulates across failed checks, and that the next successful check returns.
        var report = Report()
        /// The number of consecutive checks that have failed to store any lost block.
        var failedChecks = 0
    }

    private let instance: String
    /// Whether the settings enable keeping local copies of flushed blocks.
    private let isKeeping: Bool
    let store: any BlockStore
    let history: any StoreHistory
    let losses: any DataLossStore
    let archive: any FlushArchive
    let workers: any WorkerPool
    let state: Mutex<State>
    /// Serializes changes to the saved notes, so that saving outdated notes cannot clear their "incomplete" flag.
    let changingNotes = FlushGate()
    private let keptSize = Gauge(
        label: "engram_ingester_kept_blocks_bytes",
        help:
            "Bytes of flushed blocks that are kept on the local disk for a failover of the database."
    )
    private let notKept = Counter(
        label: "engram_ingester_blocks_not_kept_total",
        help:
            "Flushed blocks that did not stay on the local disk for ingester.keepFlushed, for lack of room."
    )
    let storedAgain = Counter(
        label: "engram_ingester_blocks_stored_again_total",
        help: "Flushed blocks that the database had lost, and that were stored again."
    )

    /// The minimum time in milliseconds between two saves of the notes, if only the latest database mark has changed.
    private static let saveInterval: Int64 = 10_000

    /// - Parameters:
    ///   - instance: The ingester's name on the ring.
    ///   - workers: The worker pool that runs the calls to the archive.
    /// - Throws: If the archive cannot be opened.
    public init(
        settings: Settings,
        instance: String,
        store: any BlockStore,
        history: any StoreHistory,
        losses: any DataLossStore,
        archive: any FlushArchive,
        workers: any WorkerPool
    ) throws {
        self.instance = instance
        isKeeping = settings.duration > 0
        self.store = store
        self.history = history
        self.losses = losses
        self.archive = archive
        self.workers = workers
        let contents = try archive.load()
        var first = State(
            journal: FlushJournal(contents, settings: settings),
            saved: contents.notes
        )
        first.report.archiveFailure = contents.damaged.first.map { "\($0) was damaged" }
        state = Mutex(first)
        notKept.increment(by: 0)
        storedAgain.increment(by: 0)
    }

    // MARK: Flushing

    /// Stores a block, and then keeps a copy of it in the archive.
    ///
    /// Failing to keep the copy is not an error, because a flush must succeed even when the disk is full.
    public func publish(_ block: NewBlock) async throws -> Bool {
        let (term, seen) = (history.currentTerm, state.withLock { $0.deletionsSeen })
        let isNew = try await store.publish(block)
        var kept = block
        // Record in the copy the number of the newest deletion that does not apply to the block. If the block has to be
        // stored again, all deletions with higher numbers are applied to it.
        kept.deletionsSeen = block.deletionsSeen ?? seen
        let (entry, evicted) = state.withLock { $0.journal.add(block.record, in: term) }
        notKept.increment(by: evicted.count)
        if !entry.isKept || !evicted.isEmpty {
            await changingNotes.exclusively(markNotesIncomplete)
        }
        let isWritten = await useArchive { [kept] archive in
            for number in evicted { archive.remove(number: number) }
            if entry.isKept { try archive.write(kept, number: entry.number) }
        }
        if !isWritten {
            state.withLock { $0.journal.noteNotKept(entry.number) }
            await changingNotes.exclusively(markNotesIncomplete)
        }
        if isKeeping, !isWritten || !entry.isKept { notKept.increment() }
        return isNew
    }

    public func blocks(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [BlockRecord] {
        try await store.blocks(of: tenant, overlapping: range)
    }

    public func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await store.read(block, ranges: ranges)
    }

    public func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        try await store.read(wanted)
    }

    // MARK: Checking

    /// Whether this ingester has completed its check in `term`, and restored all lost data that it could.
    public func hasChecked(_ term: String) -> Bool { state.withLock { $0.checkedTerm == term } }

    /// Notes that the archive may lack some of the earlier flushes, for example because the disk is an older copy.
    ///
    /// Call this method before the first check.
    public func doubtPast() { state.withLock { $0.journal.doubtPast() } }

    /// Restores the blocks and deletion requests that the database has lost, and drops expired ones from the archive.
    ///
    /// Call it about once a second and before the process ends, but not twice at the same time.
    ///
    /// - Throws: ``StoreError``; the next call continues the unfinished work.
    public func check() async throws -> Report { try await check(on: nil) }

    /// Checks as ``check()`` does, and also recovers the ring if the ingester is on one.
    package func check(on ring: (any RingRecovery)?) async throws -> Report {
        let (through, needsMark, known) = state.withLock {
            ($0.journal.newestNumber, $0.journal.needsMark, $0.journal.notes.known)
        }
        let status = try await history.status(advancing: needsMark ? .always : .ifOld)
        let term = status.mark.term
        state.withLock { $0.deletionsSeen = status.deletionsSeen }
        try await ring?.listForgottenIngesters(in: term)
        if let known, known.term != term { try await review(since: known) }
        let doubtful = state.withLock { $0.journal.doubtful(in: term) }
        // Find the time of the last check. The progress of the last known mark is close to that time, but is too high
        // if the database's clock has been set back. So use the time that this process has recorded, if it is earlier.
        let checkedAt = state.withLock { min($0.checkedAt, (known ?? status.mark).progress) }
        // Also read the deletions that were requested shortly before the last check, because a deletion may be
        // committed some time after it was requested.
        let deletions = try await history.deletions(
            requestedSince: min(checkedAt, status.now) - FlushJournal.longestDeletionCommit,
            limit: FlushJournal.maximumDeletions
        )
        if !doubtful.isEmpty {
            // Deletion requests that are missing from the journal must be applied to the restored blocks. Only requests
            // with a number above `seen` are applied, and a database that has lost commits may reuse low numbers. So
            // lower `seen` below the numbers of all these requests.
            let unknown = state.withLock { $0.journal.unknown(among: deletions) }
            let seen = unknown.reduce(status.deletionsSeen) { min($0, $1.number - 1) }
            try await storeAgain(doubtful, in: term, seenAtMost: seen)
        }
        // If the term has changed, some of the results above may have come from another server.
        guard history.currentTerm == term else {
            throw StoreError.unavailable("its server has changed")
        }
        let (expired, completeSince) = state.withLock { state in
            state.journal.remember(deletions, at: status.mark)
            if deletions.count == FlushJournal.maximumDeletions, let oldest = deletions.last,
                oldest.requestedAt >= checkedAt
            {
                state.journal.noteUnreadDeletions(requestedBy: oldest.requestedAt, at: status.mark)
            }
            state.journal.expireDeletions(at: status.now)
            state.checkedAt = status.now
            // If blocks were just stored again, the mark predates them. A database that has reached the mark may then
            // still lack these blocks, so the mark must not count as covering them.
            let isCovering = status.isMarkNew && doubtful.isEmpty
            let expired = state.journal.advance(
                to: status.mark,
                covering: isCovering ? through : nil
            )
            return (expired, state.journal.notes.completeSince ?? .max)
        }
        await changingNotes.exclusively { await save(removing: expired) }
        if let own = status.unchecked.first(where: { $0.instance == instance }), !own.cannotTell {
            try await endWait(in: term, isComplete: completeSince <= own.reached, own, ring)
        }
        return state.withLock { state in
            state.checkedTerm = term
            defer { state.report = Report() }
            return state.report
        }
    }

    /// Records in the database that this ingester has checked for lost blocks in `term`, so that queries stop waiting
    /// for the check.
    ///
    /// If the database has lost commits, a completed check is recorded only once the queriers' copy of the ring is
    /// known to include this ingester.
    private func endWait(
        in term: String,
        isComplete: Bool,
        _ own: StoreStatus.Unchecked,
        _ ring: (any RingRecovery)?
    ) async throws {
        let wentBack = own.wentBack || state.withLock { $0.report.wentBack }
        if isComplete, wentBack, try await ring?.isKnownToQueriers() == false { return }
        let mayLackCommits = wentBack || own.isDoubtful
        if isComplete,
            try await ring?.storeUnconfirmedBlocks(in: term, mayLackCommits: mayLackCommits)
                == false
        {
            return
        }
        try await history.noteChecked(instance, in: term, isComplete: isComplete)
    }

    /// Saves the journal's notes if they have changed, and then removes the copies of the expired blocks from the
    /// archive.
    private func save(removing expired: [UInt64]) async {
        let (notes, saved, size) = state.withLock {
            ($0.journal.notesToSave, $0.saved, $0.journal.keptSize)
        }
        keptSize.record(size)
        var coarse = notes
        if let new = notes.known, let old = saved.known, new.term == old.term,
            new.progress - old.progress < Self.saveInterval
        {
            coarse.known = old
        }
        guard coarse != saved || !expired.isEmpty else { return }
        let isSaved = await useArchive { archive in
            // Remove expired blocks even if saving fails, because that frees space.
            defer { for number in expired { archive.remove(number: number) } }
            try archive.save(notes)
        }
        if isSaved {
            state.withLock { $0.saved = notes }
        } else if !expired.isEmpty {
            await markNotesIncomplete()
        }
    }

    /// Marks the saved notes as incomplete, which tells the ingester after a restart that a flushed block may be
    /// missing from the archive.
    private func markNotesIncomplete() async {
        state.withLock { $0.saved.completeSince = nil }
        await useArchive { try $0.markNotesIncomplete() }
    }

    /// - Returns: Whether `work` succeeded; if it failed, its error goes into the next report.
    @discardableResult
    func useArchive(
        _ work: @escaping @Sendable (any FlushArchive) throws -> Void
    ) async -> Bool {
        do {
            try await workers.run { [archive] in try work(archive) }
            return true
        } catch {
            state.withLock { $0.report.archiveFailure = "\(error)" }
            return false
        }
    }
}
