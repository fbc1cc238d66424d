internal import HashRing
import MetricsModel
import Synchronization

/// Watches the database on behalf of one process, to detect lost commits.
///
/// Each restart, failover or restore of the database begins a new *term*; see ``StoreHistory``. Queries then wait for
/// the ingesters to check the catalog. The follower ends this wait for ingesters that do not respond.
public final class StoreFollower: Sendable {
    /// The result of a check of the database.
    public struct Report: Sendable {
        public var status: StoreStatus
        /// Whether the last check found a new term; data that the process read earlier may then be outdated.
        public var isNewTerm = false
        /// A mark that this process saw earlier but that the database has not reached; nil if there is none.
        ///
        /// Such a mark proves that commits were lost.
        public var lostMark: StoreMark?
        /// The ingesters that this check gave up waiting for.
        ///
        /// For each of them, a data loss is recorded that covers its ``StoreStatus/Unchecked/range``.
        public var givenUp: [StoreStatus.Unchecked] = []
        /// The ingesters of ``givenUp`` that were dead, and were removed from the ring.
        package var removed: [String] = []
    }

    private struct State {
        var known: StoreMark?
        var wait = CatalogWait()
        var waitingCount = 0
        var revision = 0
    }

    private let history: any StoreHistory
    private let losses: any DataLossStore
    private let ring: (any RingStore)?
    private let listForgotten: (@Sendable (_ term: String) async throws -> Void)?
    private let timeout: Int64
    private let uptime: @Sendable () -> Int64
    private let state = Mutex(State())

    /// How long a query waits before it asks again whether the check of the catalog has finished.
    private static let pause = Duration.milliseconds(50)
    /// The maximum number of attempts of ``inCheckedTerm(sleep:_:)``.
    private static let maximumAttempts = 4

    /// - Parameters:
    ///   - timeout: How long to wait for an ingester after commits were lost, in milliseconds.
    ///   - uptime: Returns the time of a monotonic clock, in milliseconds.
    public convenience init(
        history: any StoreHistory,
        losses: any DataLossStore,
        timeout: Int64,
        uptime: @escaping @Sendable () -> Int64
    ) {
        self.init(history: history, losses: losses, ring: nil, timeout: timeout, uptime: uptime)
    }

    /// - Parameters:
    ///   - ring: The ring from which dead ingesters are removed when the wait for them ends.
    ///   - listForgotten: See ``RingRecovery/listForgottenIngesters(in:)``.
    package init(
        history: any StoreHistory,
        losses: any DataLossStore,
        ring: (any RingStore)?,
        listForgotten: (@Sendable (_ term: String) async throws -> Void)? = nil,
        timeout: Int64,
        uptime: @escaping @Sendable () -> Int64
    ) {
        self.ring = ring
        self.listForgotten = listForgotten
        self.history = history
        self.losses = losses
        self.timeout = timeout
        self.uptime = uptime
    }

    /// Whether queries are waiting for the next check.
    public var isAwaited: Bool {
        guard let term = history.currentTerm else { return false }
        return [.checking, .unknown].contains(verdict(in: term))
    }

    /// A counter that changes whenever a check may have recorded data losses.
    ///
    /// The counter changes no later than the moment at which queries may use the catalog again. So a query that uses
    /// the catalog can tell that the list of losses has to be read again.
    public var revision: Int { state.withLock { $0.revision } }

    /// The warning to add to query responses while the catalog cannot be checked for lost commits; nil if none is
    /// needed.
    package var warning: String? {
        let wait = state.withLock { $0.wait }
        if let refusal = wait.refusal {
            return "cannot check whether the database has lost commits: \(refusal.cause)"
        }
        guard !wait.doubtful.isEmpty else { return nil }
        return
            "recent samples may be missing, because the database has failed over and these ingesters "
            + "have not checked their blocks yet: \(wait.doubtful.prefix(10).joined(separator: ", "))"
    }

    /// Checks the database; call it about once a second, and never concurrently.
    ///
    /// - Parameter isCheckedLocally: Returns whether this process's own ingester has checked its flushed blocks in a
    ///   term. It is needed for a single-process `engram`, whose ingester is on no ring.
    public func look(
        isCheckedLocally: (_ term: String) -> Bool = { _ in true }
    ) async throws -> Report {
        do {
            return try await readStatus(isCheckedLocally: isCheckedLocally)
        } catch let error as StoreError {
            if case .unavailable = error, error.refusal == nil { throw error }
            // The database is reachable, so this error is not a passing outage and may recur in every check. Let
            // queries proceed with a warning, instead of failing indefinitely.
            let cause = error.refusal ?? "\(error)"
            state.withLock { $0.wait.noteRefusal(in: history.currentTerm, cause: cause) }
            throw error
        }
    }

    private func readStatus(isCheckedLocally: (_ term: String) -> Bool) async throws -> Report {
        var report = Report(status: try await history.status(advancing: .never))
        let (known, term) = (state.withLock { $0.known }, report.status.mark.term)
        if known?.term != term {
            try await listForgotten?(term)
            report.isNewTerm = known != nil
            if let known, !known.isReached(by: try await history.progress(ofTerms: [known.term])) {
                report.lostMark = known
                try await history.noteWentBack()
            }
            // Read again, because this process or another may have added unchecked ingesters meanwhile.
            report.status = try await history.status(advancing: .never)
            guard report.status.mark.term == term else {
                throw StoreError.unavailable("its server has changed")
            }
        }
        let status = report.status
        var waiting: [StoreStatus.Unchecked] = []
        for ingester in status.unchecked {
            guard mustGiveUp(ingester, at: status.now) else {
                waiting.append(ingester)
                continue
            }
            try await giveUp(ingester, &report)
        }
        if !isCheckedLocally(status.mark.term) { waiting.append(Self.ownIngester(in: status)) }
        state.withLock { state in
            let isChanged = waiting.count != state.waitingCount || state.wait.refusal != nil
            if report.isNewTerm || isChanged { state.revision += 1 }
            state.waitingCount = waiting.count
            state.known = status.mark
            state.wait.note(status, waitingFor: waiting)
        }
        return report
    }

    /// Wraps a block store for queries, so that its catalog is not used while it may be incomplete.
    ///
    /// - Parameter sleep: Waits for a time, or throws if the task is cancelled.
    public func guarding(
        _ store: any BlockStore,
        sleep: @escaping @Sendable (Duration) async throws -> Void
    ) -> any BlockStore {
        GuardedBlocks(store: store, follower: self, sleep: sleep)
    }

    /// Waits until the catalog and the ring of the current term may be used.
    ///
    /// - Parameter sleep: Waits for a time, or throws if the task is cancelled.
    /// - Returns: The term; nil if the database has never answered.
    /// - Throws: ``StoreError`` if the catalog or the ring may still be incomplete after a few seconds.
    @discardableResult
    package func awaitCheck(sleep: (Duration) async throws -> Void) async throws -> String? {
        while let term = history.currentTerm {
            switch verdict(in: term) {
            case .usable: return term
            case .checking: try await sleep(Self.pause)
            case .unknown:
                throw StoreError.unavailable(
                    "its server has changed, and it is not known yet whether commits were lost"
                )
            case .incomplete(let instances):
                throw StoreError.refused(
                    "the database went back to an earlier state, and these ingesters have not stored "
                        + "their blocks again yet: \(instances.prefix(10).joined(separator: ", "))"
                )
            }
        }
        return nil
    }

    /// Runs `body` after ``awaitCheck(sleep:)``, and repeats both if the term has changed meanwhile.
    package func inCheckedTerm<Value>(
        sleep: (Duration) async throws -> Void,
        _ body: () async throws -> Value
    ) async throws -> Value {
        for _ in 0..<Self.maximumAttempts {
            let term = try await awaitCheck(sleep: sleep)
            let value = try await body()
            if history.currentTerm == term { return value }
        }
        throw StoreError.unavailable(
            "its server has changed \(Self.maximumAttempts) times in a row"
        )
    }

    func verdict(in term: String) -> CatalogWait.Verdict {
        let uptime = uptime()
        return state.withLock { $0.wait.verdict(in: term, at: uptime) }
    }

    private func mustGiveUp(_ ingester: StoreStatus.Unchecked, at now: Int64) -> Bool {
        // `since` is in the future if the database's clock has been set back.
        let isOverdue = abs(now - ingester.since) >= timeout
        if ingester.wentBack { return ingester.cannotTell || isOverdue }
        // No commit is known to be lost here; `isDoubtful` means only that a standby was promoted. Giving up records a
        // data loss, although most failovers lose nothing. So give up only if the ingester does not know what it has
        // flushed, or if it is overdue and has left the ring. Meanwhile, queries wait for at most
        // `CatalogWait.patience` and then proceed with a warning.
        return ingester.isDoubtful && (ingester.cannotTell || isOverdue && ingester.hasLeftRing)
    }

    /// Records a data loss for the samples that an ingester may have flushed, and removes the ingester from the ring if
    /// it is dead.
    ///
    /// After a database rollback, the ring may list ingesters that have left permanently. Two such ingesters would make
    /// every query fail. The usual removal of dead ingesters does not help, because it refuses to remove one dead
    /// ingester while another is on the ring. So this method removes them.
    ///
    /// For a dead ingester, the recorded loss also covers the samples that were not in blocks yet according to the
    /// ingester's row in the ring.
    private func giveUp(_ ingester: StoreStatus.Unchecked, _ report: inout Report) async throws {
        var ingester = ingester
        let status = report.status
        let dead = try await ring?.members().first {
            $0.instance == ingester.instance && $0.heartbeatAge >= timeout
        }
        if let dead {
            // The ingester may be alive and only cut off from the database. It then accepts writes until all
            // distributors have seen its removal from the ring. To cover these writes, extend the range of the loss
            // into the future.
            let unstored = dead.gapWithoutLog.times(at: status.now, margin: 0)
            ingester.range = ingester.range.union(
                TimeRange(start: unstored.start, end: status.now + timeout)
            )
        }
        try await losses.record(DataLoss(arrivedIn: ingester.range, cause: .databaseWentBack))
        if let dead {
            try await ring?.unregister(dead)
            report.removed.append(dead.instance)
        }
        try await history.noteChecked(ingester.instance, in: status.mark.term, isComplete: true)
        report.givenUp.append(ingester)
    }

    private static func ownIngester(in status: StoreStatus) -> StoreStatus.Unchecked {
        StoreStatus.Unchecked(
            instance: "this process",
            range: .all,
            reached: status.mark.progress,
            since: status.now,
            wentBack: status.wentBackAt != nil
        )
    }
}

/// A block store that lists blocks only when ``CatalogWait`` allows it.
private struct GuardedBlocks: BlockStore {
    let store: any BlockStore
    let follower: StoreFollower
    let sleep: @Sendable (Duration) async throws -> Void

    func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord] {
        try await follower.inCheckedTerm(sleep: sleep) {
            try await store.blocks(of: tenant, overlapping: range)
        }
    }

    func publish(_ block: NewBlock) async throws -> Bool { try await store.publish(block) }

    func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await store.read(block, ranges: ranges)
    }

    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] { try await store.read(wanted) }
}
