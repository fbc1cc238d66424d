package import ClusterInterface
package import HashRing
package import MetricsModel
internal import Synchronization

/// Prevents an ingester from serving reads for a time range whose samples are missing from its write-ahead log.
///
/// `GapRepair` determines this time range, which is called the *gap*.
package final class LogGapWatch: CallAdmission {
    /// An event for the caller to persist, log or count.
    package enum Event: Sendable {
        /// The log has become complete or incomplete, and the caller has to record that on the disk.
        case logChanged(isComplete: Bool)
        /// The log has a gap: the ingester has lost samples that it had accepted during this time range.
        case gapOpened(TimeRange)
        /// The gap affects only these tenants from now on, because their flushes fail on other ingesters.
        case gapNarrowed(tenants: [String])
        /// The gap is closed, because the other ingesters have flushed their copies of the missing samples.
        case gapClosed
        case lossRecorded(DataLoss)
        /// Recording the loss failed; it is retried after the next read of the ring.
        case lossNotRecorded(any Error)
    }

    private struct State {
        var repair: GapRepair
        var identity: IngesterIdentity
        var claim: NameClaim
        /// This ingester's row in the last known ring.
        var row: RingMember?
        /// The epoch of this process's latest registration; nil before the first one.
        var epoch: Int64?
    }

    private let state: Mutex<State>
    private let logStamp: @Sendable () -> Int64
    /// The uptime at which the process opened the log.
    private let openedAt: Int64
    /// The uptime until which a flush waits for the first registration.
    private let registrationDeadline: Int64
    private let writeMargin: Int64
    private let settings: SharedSettings
    private let limits: LimitsTable
    private let losses: any DataLossStore
    private let clock: any ProcessClock
    private let onEvent: @Sendable (Event) -> Void
    private let readings: AsyncStream<(members: [RingMember], byZone: Bool)>
    private let feed: AsyncStream<(members: [RingMember], byZone: Bool)>.Continuation

    /// - Parameters:
    ///   - isLogComplete: Whether the disk records the log as complete; false for a new disk.
    ///   - logStamp: Returns the log's stamp on the disk, which must not change until ``knowsPredecessor`` is true.
    ///   - writeTimeout: How long distributors wait for a replica.
    package init(
        instance: String,
        logID: String,
        isLogComplete: Bool,
        logStamp: @escaping @Sendable () -> Int64,
        settings: MembershipSettings,
        writeTimeout: Duration,
        limits: LimitsTable,
        losses: any DataLossStore,
        clock: any ProcessClock,
        onEvent: @escaping @Sendable (Event) -> Void
    ) {
        writeMargin = (writeTimeout + settings.pollInterval).milliseconds
        let repair = GapRepair(
            instance: instance,
            logID: logID,
            isLogComplete: isLogComplete,
            logStamp: logStamp(),
            quorum: Quorum(replicationFactor: settings.replicationFactor),
            writeMargin: writeMargin,
            lossDelay: settings.propagationDelay.milliseconds
        )
        let identity = IngesterIdentity(cluster: "", instance: instance, logID: logID)
        let claim = NameClaim(
            heartbeatInterval: settings.heartbeatInterval.milliseconds,
            heartbeatTimeout: settings.heartbeatTimeout.milliseconds
        )
        state = Mutex(State(repair: repair, identity: identity, claim: claim))
        self.logStamp = logStamp
        self.settings = settings.shared
        openedAt = clock.uptime
        // An ingester with a new address waits three heartbeat intervals before it registers; see `NameClaim`.
        registrationDeadline = openedAt + 4 * settings.heartbeatInterval.milliseconds
        self.limits = limits
        self.losses = losses
        self.clock = clock
        self.onEvent = onEvent
        (readings, feed) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    package var identity: IngesterIdentity { state.withLock { $0.identity } }

    /// Whether the log has been compared with the ring row that was written by this ingester's previous process.
    package var knowsPredecessor: Bool { state.withLock { $0.repair.knowsPredecessor } }

    /// Whether another live process is registered under this instance name.
    ///
    /// In that case, the ring row belongs to the other process, and this process must not remove it.
    var waitsForName: Bool {
        state.withLock { !$0.repair.knowsPredecessor && $0.claim.isHolderAlive }
    }

    /// The gap in the ingester's log; nil if there is none, or if that is not known yet.
    package var gap: LogGap? { state.withLock { $0.repair.gap(at: clock.uptime) } }

    package func admit(_ request: SelectRequest) throws(IngesterError) {
        let now = clock.uptime
        let (repair, epoch) = state.withLock { ($0.repair, $0.epoch) }
        // Until the ingester has registered, its log may be an outdated copy, or may hold samples that were deleted
        // meanwhile. So treat the samples which arrived before the log was opened as missing.
        let unchecked = epoch != nil ? nil : now - openedAt
        guard let age = repair.lastMissingAge(of: request.tenant.name, at: now) ?? unchecked else {
            return
        }
        // The missing samples arrived at least `age` ago, but their timestamps may be up to the creation grace period
        // later than their arrival. So refuse a query that starts before the latest such timestamp.
        let ahead = limits.limits(for: request.tenant).creationGracePeriodMilliseconds
        let (complete, overflows) = (clock.wallClock - age).addingReportingOverflow(ahead)
        guard overflows || request.range.start < complete else { return }
        throw .notAcceptingReads(
            state: repair.isLogComplete
                ? "waiting to register on the ring"
                : "waiting for other ingesters to store the samples that its log has lost"
        )
    }

    /// Records that the replay has skipped parts of the log, or that the log has turned out to be an outdated copy.
    package func noteDamage() { change { $0.noteDamage() } }

    /// Accepts a new snapshot of the ring, and returns immediately.
    package func take(_ ring: ObservedRing) {
        state.withLock { state in
            state.row = ring.members.first { $0.instance == state.identity.instance }
        }
        feed.yield((ring.members, ring.countsByZone))
    }

    /// Returns whether the ingester may accept writes before it has registered.
    ///
    /// Writes are allowed if the ingester's row in the last known ring is in a state that accepts writes, and has this
    /// process's address and log ID. In that case, the method also copies the cluster name from the row to
    /// ``identity``.
    func resume(at address: String) -> Bool {
        state.withLock { state in
            guard let row = state.row, row.state.takesWrites, row.address == address,
                row.logID == state.identity.logID, !state.repair.namesOtherLog(row)
            else { return false }
            state.identity.cluster = row.cluster
            return true
        }
    }

    /// Returns the member with the state of its log filled in, ready to be written to the ring.
    ///
    /// - Parameter unstoredAge: See ``RingParticipant/unstoredAge``.
    func described(_ member: RingMember, unstoredAge: Int64?) -> RingMember {
        var member = member
        member.logID = identity.logID
        member.logStamp = logStamp()
        member.gap = gap
        member.settings = settings
        member.unstoredAge = state.withLock { $0.repair.unstoredAge(unstoredAge, at: clock.uptime) }
        return member
    }

    /// Registers the member with the state of its log.
    ///
    /// - Throws: ``NameInUse``, `SharedSettings.Conflict`, and the errors of the store.
    func register(_ member: RingMember, in store: any RingStore) async throws -> RingMember {
        if !knowsPredecessor {
            let began = clock.uptime
            let members = try await store.members()
            try settings.checkFactor(against: members)
            let row = members.first { $0.instance == member.instance }
            let now = clock.uptime
            if let row { try claim(row, at: member.address, now: now) }
            change { $0.notePredecessor(row, readTime: now - began, at: now) }
        }
        let row = try await store.register(described(member, unstoredAge: nil))
        state.withLock { $0.identity.cluster = row.cluster }
        return row
    }

    /// Records a registration, after the ingester has learned from it which deletions it has missed.
    func noteRegistered(epoch: Int64) { state.withLock { $0.epoch = epoch } }

    /// Checks that the ring still has this process's registration, so that the ingester cannot have missed a deletion.
    ///
    /// The check is skipped while another process holds the name, so that this process can still flush and exit.
    ///
    /// - Throws: `StoreError.unavailable` if the ingester has to register first, and the errors of the store.
    package func confirmRegistration(on watch: RingWatch) async throws {
        while clock.uptime < registrationDeadline, state.withLock({ $0.epoch }) == nil {
            try await clock.sleep(.milliseconds(250))
        }
        guard !waitsForName else { return }
        func isOnRing() -> Bool {
            let (instance, epoch) = state.withLock { ($0.identity.instance, $0.epoch) }
            return watch.members.contains {
                $0.member.instance == instance && $0.member.epoch == epoch
            }
        }
        try await watch.refresh()
        if !isOnRing() { try await watch.refreshNow() }
        guard isOnRing() else {
            throw StoreError.unavailable(
                "this ingester is not registered on the ring, so it may have missed deletions"
            )
        }
    }

    /// Processes each new snapshot of the ring, flushing or recording losses as needed, until the task is cancelled.
    func run(for participant: any RingParticipant) async {
        for await (members, byZone) in readings {
            let (now, wallClock, age) = (clock.uptime, clock.wallClock, participant.unstoredAge)
            let effects = change { $0.update(members, byZone: byZone, unstoredAge: age, at: now) }
            for effect in effects {
                switch effect {
                case .flushEverything:
                    let needed = state.withLock { $0.repair.ageToFlush(for: members) }
                    await participant.flush(olderThan: needed ?? 0)
                case .recordLoss(let lost): await record(lost, now, wallClock)
                }
            }
        }
    }

    /// Throws ``NameInUse`` while another process may still be running under this ingester's name.
    private func claim(_ row: RingMember, at address: String, now: Int64) throws(NameInUse) {
        let refusal = state.withLock { state -> NameInUse? in
            // The row belongs to another process if it names another log or another address. The log ID alone is not
            // enough, because a fresh copy of a disk has the same log ID as its original.
            guard state.repair.namesOtherLog(row) || row.address != address,
                !state.claim.isGone(row, at: now)
            else { return nil }
            return NameInUse(
                holder: row,
                isCopy: row.logID == state.identity.logID && state.claim.isHolderAlive
            )
        }
        if let refusal { throw refusal }
    }

    private func record(_ lost: LogGap, _ uptime: Int64, _ wallClock: Int64) async {
        let range = lost.times(at: wallClock, margin: writeMargin)
        let loss = DataLoss(arrivedIn: range, cause: .logsLost)
        do {
            try await losses.record(loss)
            change { $0.noteLossRecorded(lost, decidedAt: uptime, at: clock.uptime) }
            onEvent(.lossRecorded(loss))
        } catch {
            onEvent(.lossNotRecorded(error))
        }
    }

    /// Applies `body` to the ``GapRepair`` state, and sends an event if the log's completeness has changed or a gap has
    /// opened, narrowed or closed.
    private func change<Value: Sendable>(_ body: (inout GapRepair) -> Value) -> Value {
        let (before, value, after) = state.withLock { state in
            let before = state.repair
            let value = body(&state.repair)
            return (before, value, state.repair)
        }
        if before.isLogComplete != after.isLogComplete {
            onEvent(.logChanged(isComplete: after.isLogComplete))
        }
        let now = clock.uptime
        switch (before.gap(at: now), after.gap(at: now)) {
        case (nil, let gap?): onEvent(.gapOpened(gap.times(at: clock.wallClock, margin: 0)))
        case (_?, nil): onEvent(.gapClosed)
        default: break
        }
        if let tenants = after.waitingTenants, tenants != before.waitingTenants {
            onEvent(.gapNarrowed(tenants: tenants.sorted()))
        }
        return value
    }
}
