internal import BlockFormat
internal import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Synchronization
internal import Telemetry
internal import WriteAheadLog

/// Cuts samples from the heads, stores them as blocks, and then removes them from memory and from the log.
struct Flusher: Sendable {
    /// Lets one flush, log trim or removal run at a time.
    let gate = FlushGate()
    let publisher: CutPublisher
    let trimmer: LogTrimmer
    private let heads: HeadTable
    private let journal: IngesterLog
    private let limits: LimitsTable
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64
    /// The series that this ingester stores before other replicas; nil if there is only one copy of each series.
    private let share: @Sendable () -> FlushShare?

    init(
        heads: HeadTable,
        journal: IngesterLog,
        publisher: CutPublisher,
        limits: LimitsTable,
        now: @escaping @Sendable () -> Int64,
        share: @escaping @Sendable () -> FlushShare?
    ) {
        self.heads = heads
        self.journal = journal
        self.publisher = publisher
        self.limits = limits
        self.now = now
        self.share = share
        trimmer = LogTrimmer(heads: heads, journal: journal, gate: gate, workers: publisher.workers)
    }

    private var settings: IngestionSettings { publisher.settings }

    private var metrics: IngestionMetrics { publisher.metrics }

    /// The number of consecutive tenants for which the store must be unavailable before a flush gives up.
    ///
    /// Each of these failures may have taken as long as the store's timeout. A flush of fewer tenants counts as given up
    /// if the store is unavailable for all of them.
    private static let patience = 3

    /// The state of one tenant's flush after its samples are cut and before its blocks are stored.
    private struct Begun {
        /// The time at which the tenant's flush began, in milliseconds since the Unix epoch.
        let time: Int64
        var takesAll = false
        /// The ticket of the cut's log record; nil if no new cut was logged.
        var ticket: LogTicket?
        /// The uptime in milliseconds before which the cut must not be stored, because distributors may still withdraw
        /// samples from it.
        ///
        /// The value is nil if no sample of the cut can be withdrawn any more.
        var heldUntil: Int64?
    }

    /// A flush that has stored only some windows of a tenant so far.
    private typealias Paused = (tenant: TenantHead, begun: Begun)

    /// The tenants whose scheduled flush does not have to wait after a failure.
    var readyTenants: [TenantHead] {
        let now = now()
        return heads.all.filter { $0.state.withLock { $0.backoff.isDue(at: now) } }
    }

    /// Flushes tenants in one pass, or in several if a tenant has samples in many windows.
    ///
    /// The gate is released between passes, so other flushes can run while years of one tenant's samples are stored.
    ///
    /// - Parameters:
    ///   - tenants: The tenants to flush; nil for all.
    ///   - isUrgent: Whether to store everything now instead of waiting for other replicas.
    func flush(
        _ tenants: [TenantHead]?,
        isUrgent: Bool,
        before end: @Sendable (borrowing TenantHead.State, Int64) -> Int64?
    ) async -> FlushReport {
        var (report, duration) = (FlushReport(), Duration.zero)
        var (tenants, paused) = (tenants, [Paused]())
        while true {
            await gate.exclusively {
                let began = ContinuousClock.now
                paused = await pass(
                    over: tenants ?? heads.all,
                    resuming: paused,
                    isUrgent: isUrgent,
                    before: end,
                    report: &report
                )
                duration += ContinuousClock.now - began
            }
            // A scheduled flush returns after a failure, so that the failure is logged now; the next one resumes.
            guard !paused.isEmpty, isUrgent || report.failures.isEmpty else { break }
            // No other scheduled flush starts while this one runs. So the next pass also includes the other tenants,
            // whose windows may have ended meanwhile.
            let numbers = Set(paused.map(\.tenant.number))
            tenants = isUrgent ? [] : readyTenants.filter { !numbers.contains($0.number) }
        }
        if report.blocks > 0 { within(report.span) { metrics.countFlush(lasting: duration) } }
        return report
    }

    /// Gives each tenant one turn, and returns the tenants that need another; the caller holds the gate.
    private func pass(
        over new: [TenantHead],
        resuming earlier: [Paused],
        isUrgent: Bool,
        before end: @Sendable (borrowing TenantHead.State, Int64) -> Int64?,
        report: inout FlushReport
    ) async -> [Paused] {
        metrics.tenants.record(heads.unordered.count)
        let tenants = earlier.map(\.tenant) + Self.smallestFirst(new)
        var (begun, paused) = (earlier.map(\.begun), [Paused]())
        var failuresInARow = 0
        for (index, tenant) in tenants.enumerated() {
            if index == begun.count { begun.append(await begin(tenant, before: end)) }
            do {
                let turn = try await complete(
                    begun[index],
                    of: tenant,
                    isUrgent: isUrgent,
                    report: &report
                )
                // If `heldUntil` is set, this tenant's cut had to wait until distributors could no longer withdraw
                // samples. The remaining tenants probably have to wait too, so cut them all now and let their waits
                // overlap. Their cuts can probably be stored, because this tenant's turn has just succeeded.
                if begun[index].heldUntil.take() != nil {
                    for other in tenants[begun.count...] {
                        begun.append(await begin(other, before: end))
                    }
                }
                if turn == .paused { paused.append((tenant, begun[index])) }
                failuresInARow = 0
                tenant.state.withLock { $0.backoff.noteSuccess() }
            } catch {
                metrics.flushFailures.increment()
                report.failures.append((tenant.tenant, String(describing: error)))
                tenant.state.withLock { $0.backoff.noteFailure(at: now(), cause: "\(error)") }
                guard case StoreError.unavailable = error else { continue }
                failuresInARow += 1
                if failuresInARow >= min(Self.patience, tenants.count) {
                    report.isAbandoned = true
                    break
                }
            }
        }
        // Do not trim during the replay. The heads are incomplete, so they cannot tell which log segments they still
        // need.
        if journal.life.takesReads { await trimmer.trim() }
        return paused
    }

    /// Sorts tenants by series count, so that a large tenant does not delay the flushes of the others.
    private static func smallestFirst(_ tenants: [TenantHead]) -> [TenantHead] {
        tenants.map { ($0, $0.state.withReadLock { $0.head.seriesCount }) }
            .sorted { $0.1 < $1.1 }.map(\.0)
    }

    private func begin(
        _ tenant: TenantHead,
        before end: @Sendable (borrowing TenantHead.State, Int64) -> Int64?
    ) async -> Begun {
        // During a replay, the unread part of the log may hold any cut ID, even one that is ahead of the clock. Set the
        // top bit, so that the new ID differs from the IDs in the log.
        let id = journal.life.takesReads ? journal.nextCut() : journal.nextCut() | 1 << 63
        let now = now()
        let isReplayed = journal.life.takesReads
        var (begun, left) = (Begun(time: now), Int64(0))
        let ticket = tenant.state.withLock { state -> LogTicket? in
            metrics.setSeries(state.head.seriesCount, of: tenant.tenant)
            state.metadata.forget(notSeenSince: now - settings.metadataRetention)
            state.exemplars.setLimit(
                limits.limits(for: tenant.tenant).exemplars(with: heads.ringShare.withLock { $0 })
            )
            state.forgetProgress(aheadOf: now)
            if isReplayed { state.arrivals.look(windowEnd: state.head.newestWindowEnd, at: now) }
            guard let end = end(state, now) else { return nil }
            state.arrivals.cut(before: end)
            begun.takesAll = end == .max
            // Advance the schedule even if there is nothing to cut. Otherwise the window would stay due, and each
            // further attempt would scan all series.
            if end < .max { state.schedule.cut(before: end) }
            guard state.head.startCut(id: id, before: end) else {
                state.head.startRemovingSeries(idleSince: now - idleTime)
                return nil
            }
            state.pendingCuts.append(id)
            left = settings.withdrawalTime - max(0, now - state.recent.writtenAt)
            return journal.note(
                LogRecordEncoder.cutBegun(tenant: tenant.tenant, id: id, before: end)
            )
        }
        begun.ticket = ticket
        if left > 0, share() != nil { begun.heldUntil = settings.uptime() + left }
        await inSlices { tenant.state.withLock { $0.head.continueCut(limit: Self.seriesPerSlice) } }
        return begun
    }

    private func complete(
        _ begun: Begun,
        of tenant: TenantHead,
        isUrgent: Bool,
        report: inout FlushReport
    ) async throws -> CutPublisher.Turn {
        let now = begun.time
        if let ticket = begun.ticket { try await journal.wait(for: ticket) }
        if let end = begun.heldUntil, case let left = end - settings.uptime(), left > 0 {
            await settings.pause(.milliseconds(left))
        }
        for cut in tenant.state.withLock({ $0.pendingCuts }) {
            let turn = try await store(cut, of: tenant, isUrgent: isUrgent, report: &report)
            if turn == .paused { return turn }
        }
        await inSlices {
            tenant.state.withLock { $0.head.continueFinishing(limit: Self.seriesPerSlice) }
        }
        tenant.state.withLock { state in
            // Stop here if a cut is still pending. Such a cut waits for other replicas to store their share of its
            // series.
            guard state.pendingCuts.isEmpty else { return }
            // All samples before `cutBefore` are stored now, including those that earlier flushes had cut. An exemplar
            // can be stored only in a block with samples of about the same time. So no further block is expected for
            // exemplars that are well before `cutBefore`, and they can stop waiting for one.
            let over = min(now, state.schedule.cutBefore)
            state.exemplars.expirePending(
                before: BlockExemplars.times(around: over...over).lowerBound
            )
            metrics.exemplarsLost.increment(by: state.exemplars.takeLostCount())
            let cutBefore = begun.takesAll ? .max : state.schedule.cutBefore
            let stored = storedThrough(cutBefore: cutBefore, at: now, of: tenant.tenant)
            state.storedThrough = max(
                state.storedThrough,
                stored,
                min(now, state.arrivals.cutThrough)
            )
        }
        if heads.forgetIfEmpty(tenant) {
            metrics.forgetSeries(of: tenant.tenant)
            trimmer.noteForgotten(tenant.tenant)
        }
        return .ended
    }

    /// The arrival time before which all samples that the tenant has sent are stored in blocks.
    ///
    /// The samples that a flush did not cut have timestamps at or after `cutBefore`. The tenant's limits bound how far
    /// a timestamp may be ahead of the clock. So these samples cannot have arrived earlier than `cutBefore` minus that
    /// bound.
    private func storedThrough(cutBefore: Int64, at now: Int64, of tenant: TenantID) -> Int64 {
        guard cutBefore < .max else { return now }
        let ahead = limits.limits(for: tenant).creationGracePeriodMilliseconds
        let (time, overflows) = cutBefore.subtractingReportingOverflow(ahead)
        return overflows ? .min : min(now, time)
    }

    /// How long a series without samples stays in memory after its newest sample, in milliseconds.
    private var idleTime: Int64 { 2 * settings.blockDuration }

    /// Calls `slice` until it returns false, and yields the thread in between.
    private func inSlices(_ slice: () -> Bool) async {
        while slice() { await Task.yield() }
    }

    /// Stores those series of a cut that are due, and removes the cut once all of it is in blocks.
    private func store(
        _ cut: UInt64,
        of tenant: TenantHead,
        isUrgent: Bool,
        report: inout FlushReport
    ) async throws -> CutPublisher.Turn {
        tenant.state.withLock { $0.head.sealCut(cut) }
        let isReplayed = tenant.state.withLock { $0.replayedCuts.contains(cut) }
        let share = isReplayed ? nil : share()
        if let share, !isUrgent {
            let now = now()
            guard let sharedAt = tenant.state.withLock({ $0.sharedCuts[cut] }) else {
                let own = share.share(of: tenant.tenant)
                let turn = try await publisher.publish(
                    cut,
                    of: tenant,
                    .share(own),
                    report: &report
                )
                if turn == .ended { tenant.state.withLock { $0.sharedCuts[cut] = now } }
                return turn
            }
            // Wait until `replicaDelay` has passed. Stop waiting if the clock was set back, because the wait could then
            // be very long.
            guard now >= sharedAt + settings.replicaDelay || now < sharedAt else { return .ended }
        }
        let part: CutPublisher.Part = share == nil ? .all : .missing
        let turn = try await publisher.publish(cut, of: tenant, part, report: &report)
        if turn == .ended { await finish(cut, of: tenant) }
        return turn
    }

    /// Removes a cut from the head after all its samples are stored in blocks.
    private func finish(_ cut: UInt64, of tenant: TenantHead) async {
        // No query misses these samples. A query that asked this ingester earlier got them from memory. A query that
        // asks it later reads the catalog afterwards, and so finds the blocks.
        let idleBefore = now() - idleTime
        tenant.state.withLock { state in
            state.head.startFinishing(cut, removingSeriesIdleSince: idleBefore)
            state.flushedAt = settings.uptime()
            state.pendingCuts.removeAll { $0 == cut }
            state.sharedCuts[cut] = nil
            state.cutProgress[cut] = nil
            state.replayedCuts.remove(cut)
            if state.pendingCuts.isEmpty { state.unconfirmedBlocks = [] }
            _ = journal.note(LogRecordEncoder.cutFinished(tenant: tenant.tenant, id: cut))
        }
        await inSlices {
            tenant.state.withLock { $0.head.continueFinishing(limit: Self.seriesPerSlice) }
        }
    }

    /// The maximum number of series that are processed each time the head's lock is held.
    static let seriesPerSlice = 1024
}
