internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import LocalFiles
internal import Logging
internal import MetricsModel
internal import Synchronization
internal import Telemetry

/// Does the ingester's work for its ring membership, and reports problems in the process log and in `/ready`.
final class IngesterMember: RingParticipant {
    private let node: IngesterNode
    private let name: InstanceFile
    private let unrestored: UnrestoredTenantsFile
    private let gaps: LogGapWatch
    private let readiness: Readiness
    private let clock: any ProcessClock
    private let logger: Logger
    /// Whether the other processes know of this ingester.
    ///
    /// The process is not ready until they do, because a rollout stops the next ingester as soon as this one is ready.
    private let isKnown = Atomic(false)
    private let hasToldOfHolder = Atomic(false)
    private let stalledTenants: StalledTenantsWarning

    private static let reportInterval = Duration.seconds(10)

    init(
        node: IngesterNode,
        name: InstanceFile,
        disk: any ProcessDisk,
        gaps: LogGapWatch,
        readiness: Readiness,
        clock: any ProcessClock,
        logger: Logger
    ) {
        self.node = node
        self.name = name
        unrestored = UnrestoredTenantsFile(on: disk, ingester: node.ingester, logger: logger)
        self.gaps = gaps
        self.readiness = readiness
        self.clock = clock
        self.logger = logger
        stalledTenants = StalledTenantsWarning(logger: logger)
    }

    var unstoredAge: Int64? { node.ingester.unstoredAge }

    /// The stalled flushes for a heartbeat; reading them logs a warning if they omit tenants.
    var stalledFlushes: StalledFlushes? {
        let stalled = node.ingester.stalledFlushes
        let count = stalled == nil ? 0 : node.ingester.failingTenantCount
        stalledTenants.note(failingTenantCount: count)
        return stalled
    }

    var hasUnstoredSamples: Bool { node.ingester.unstoredSince != nil }

    var cannotWrite: Bool { node.ingester.logFailure != nil }

    func serve(reads: Bool, writes: Bool, phase: RingMembership.Phase) {
        let life =
            phase == .flushing ? .leaving : IngesterState(takesReads: reads, takesWrites: writes)
        do { if writes { try name.write() } } catch {
            logger.warning("cannot save the name of the ingester", metadata: ["error": "\(error)"])
        }
        node.ingester.setLife(life)
        setReadiness()
        if life == .leaving {
            logger.info("leaving the ring after a flush of everything", metadata: unstored)
        }
    }

    func noteKnown() {
        isKnown.store(true, ordering: .relaxed)
        setReadiness()
    }

    private func setReadiness() {
        var life = node.ingester.life
        if life.takesReads, life != .leaving, !isKnown.load(ordering: .relaxed) { life = .starting }
        readiness.set(
            RingMemberService.condition,
            life == .active ? .ready : .notReady(reason: life.name)
        )
    }

    private var unstored: Logger.Metadata {
        guard let since = node.ingester.unstoredSince else { return ["unstored": "nothing"] }
        return ["unstored_since": "\(CalendarDate.text(milliseconds: since))"]
    }

    func setDeletionsSeen(_ number: Int64?) { node.ingester.setDeletionsSeen(number) }

    var hasUnrestoredTenants: Bool { !node.ingester.unrestoredTenants.isEmpty || unrestored.exists }

    func restore() async -> Bool {
        let before = Set(node.ingester.unrestoredTenants)
        if before.isEmpty, hasUnstoredSamples {
            logger.info(
                "flushing before answering queries, because deletions may have been missed",
                metadata: unstored
            )
        }
        guard !(await reporting(node.ingester.flushForMissedDeletions).isAbandoned) else {
            return false
        }
        let isRemoved = await removeMissedDeletions(isLeaving: false)
        let after = Set(node.ingester.unrestoredTenants)
        for tenant in after.subtracting(before).sorted() { logger.noteUnrestored(tenant) }
        for tenant in before.subtracting(after).sorted() {
            logger.info("reads of a tenant are accepted again", metadata: ["tenant": "\(tenant)"])
        }
        return isRemoved
    }

    func replayLog() async -> Bool {
        do {
            try unrestored.load()
            let isDamaged = try await node.replay().isDamaged
            if isDamaged { gaps.noteDamage() }
            unrestored.noteReplayed(isLogDamaged: isDamaged)
            return true
        } catch is CancellationError {
            // The process is stopping. The rest of the log is read at the next start.
        } catch {
            readiness.set(
                RingMemberService.condition,
                .notReady(reason: "the log cannot be read: \(error)")
            )
            logger.error("log cannot be read", metadata: ["error": "\(error)"])
        }
        return false
    }

    func flushAll() async -> Bool {
        guard await reporting(node.ingester.flushAll).failures.isEmpty else { return false }
        return await removeMissedDeletions(isLeaving: true)
    }

    func flush(olderThan age: Int64) async {
        _ = await reporting { await node.ingester.flush(olderThan: age) }
    }

    /// Runs a flush, and logs if it waits or fails.
    private func reporting(_ flush: () async -> FlushReport) async -> FlushReport {
        let report = await withTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { await self.reportWaiting() }
            return await flush()
        }
        guard !report.failures.isEmpty else { return report }
        logger.warning(
            "not everything is flushed, trying again",
            metadata: [
                "tenants": "\(report.failures.count)", "tenant": "\(report.failures[0].tenant)",
                "error": "\(report.failures[0].cause)",
            ]
        )
        return report
    }

    /// Logs periodically that the flush is still waiting for the store, until the task is cancelled.
    private func reportWaiting() async {
        // This loop is not a `PeriodicJob`, because such a job ends when the shutdown begins, and the logging has to
        // continue during the shutdown.
        while (try? await clock.sleep(Self.reportInterval)) != nil {
            logger.info("waiting for the store to take the blocks", metadata: unstored)
        }
    }

    /// - Parameter isLeaving: Whether the ingester is leaving the ring. It then need not wait for its disk, because the
    ///   database and the file keep the marks for the next run.
    private func removeMissedDeletions(isLeaving: Bool) async -> Bool {
        do {
            let isLogged = try await node.ingester.removeMissedDeletions()
            guard !isLeaving else {
                if isLogged { try? unrestored.save() }
                return true
            }
            guard isLogged else {
                throw IngesterError.storageFailed(node.ingester.logFailure ?? "the log has failed")
            }
            try unrestored.save()
            return true
        } catch {
            logger.warning(
                "missed deletions are not applied yet, trying again",
                metadata: ["error": "\(error)"]
            )
            return false
        }
    }

    func noteFailure(_ error: any Error, meaning event: RingMembership.Event) {
        switch event {
        case .fenced:
            logger.error("another process has taken the identity", metadata: ["error": "\(error)"])
        case .forgotten:
            logger.warning("the store does not know this ingester any more; it registers again")
        case .storeFailed where error is NameInUse:
            readiness.set(RingMemberService.condition, .notReady(reason: "\(error)"))
            guard !hasToldOfHolder.exchange(true, ordering: .relaxed) else { return }
            logger.warning("waiting for the name", metadata: ["cause": "\(error)"])
        default:
            logger.warning("ring cannot be written", metadata: ["error": "\(error)"])
        }
    }
}
