internal import BlockFormat
internal import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
public import MetricsModel
internal import Synchronization
internal import Telemetry
internal import WriteAheadLog

/// The result of a flush.
public struct FlushReport: Sendable, Equatable {
    public var blocks = 0
    public var samples = 0
    /// Tenants whose flush failed, with the first error.
    ///
    /// Their samples stay in memory and in the log.
    public var failures: [(tenant: TenantID, cause: String)] = []
    /// The last span, which is that of the largest tenant; the duration of the flush has it as its exemplar.
    var span: TraceSpan?

    /// Adds the result of another flush.
    mutating func add(_ other: FlushReport) {
        blocks += other.blocks
        samples += other.samples
        failures += other.failures
    }

    public static func == (left: FlushReport, right: FlushReport) -> Bool {
        left.blocks == right.blocks && left.samples == right.samples
            && left.failures.elementsEqual(right.failures) { $0 == $1 }
    }
}

extension Ingester {
    /// Stores windows that are over, and what earlier flushes have left.
    ///
    /// The ingester stores its own share of a window at once, and later what no other replica has stored; normally each
    /// sample is stored once. A tenant whose flush has failed is skipped for a while.
    public func flushDue() async -> FlushReport {
        guard life.takesReads else { return FlushReport() }
        let now = now()
        let due = heads.all.filter { $0.state.withLock { $0.backoff.isDue(at: now) } }
        return await flush(due, isUrgent: false) { state, now in state.schedule.due(at: now) }
    }

    /// Stores all samples in memory that the store does not have, including those of open windows.
    public func flushAll() async -> FlushReport {
        // The log may be read only in part, and its segments are still needed.
        guard life.takesReads else { return FlushReport() }
        log.rotate()
        return await flush(nil, isUrgent: true) { _, _ in .max }
    }

    /// Consecutive failures after which the store counts as unavailable; each may have taken as long as its timeout.
    private static let patience = 3

    /// - Parameters:
    ///   - tenants: The tenants to flush; nil for all.
    ///   - isUrgent: Whether to store everything now instead of waiting for other replicas.
    func flush(
        _ tenants: [TenantHead]?,
        isUrgent: Bool,
        before end: @Sendable (borrowing TenantHead.State, Int64) -> Int64?
    ) async -> FlushReport {
        await flushing.exclusively {
            let began = ContinuousClock.now
            var report = FlushReport()
            var failuresInARow = 0
            metrics.tenants.record(heads.unordered.count)
            for tenant in Self.smallestFirst(tenants ?? heads.all) {
                do {
                    try await flush(tenant, isUrgent: isUrgent, before: end, report: &report)
                    failuresInARow = 0
                    tenant.state.withLock { $0.backoff.noteSuccess() }
                } catch {
                    metrics.flushFailures.increment()
                    report.failures.append((tenant.tenant, String(describing: error)))
                    tenant.state.withLock { $0.backoff.noteFailure(at: now(), cause: "\(error)") }
                    guard case StoreError.unavailable = error else { continue }
                    failuresInARow += 1
                    if failuresInARow >= Self.patience { break }
                }
            }
            // While the log is being read, it is not known which segments are needed.
            if life.takesReads { await trimLog() }
            if report.blocks > 0 {
                within(report.span) { metrics.countFlush(lasting: ContinuousClock.now - began) }
            }
            return report
        }
    }

    /// Tenants by the number of their series, so that a large one does not hold up the windows of the others.
    private static func smallestFirst(_ tenants: [TenantHead]) -> [TenantHead] {
        tenants.map { ($0, $0.state.withReadLock { $0.head.seriesCount }) }
            .sorted { $0.1 < $1.1 }.map(\.0)
    }

    private func flush(
        _ tenant: TenantHead,
        isUrgent: Bool,
        before end: @Sendable (borrowing TenantHead.State, Int64) -> Int64?,
        report: inout FlushReport
    ) async throws {
        // Differs from all numbers in the log that is being read, whatever the clock says.
        let begun = life.takesReads ? nextCut() : nextCut() | 1 << 63
        let now = now()
        let isReplayed = life.takesReads
        var takesAll = false
        let ticket = tenant.state.withLock { state -> LogTicket? in
            metrics.setSeries(state.head.seriesCount, of: tenant.tenant)
            state.metadata.forget(notSeenSince: now - settings.metadataRetention)
            state.exemplars.setLimit(
                limits.limits(for: tenant.tenant).exemplars(with: ringShare.withLock { $0 })
            )
            if isReplayed { state.arrivals.look(windowEnd: state.head.newestWindowEnd, at: now) }
            guard let end = end(state, now) else { return nil }
            state.arrivals.cut(before: end)
            takesAll = end == .max
            // Also if nothing was stored, because finding that out takes a pass over all series.
            if end < .max { state.schedule.cut(before: end) }
            guard state.head.startCut(id: begun, before: end) else {
                state.head.startRemovingSeries(idleSince: now - idleTime)
                return nil
            }
            state.pendingCuts.append(begun)
            return note(LogRecordEncoder.cutBegun(tenant: tenant.tenant, id: begun, before: end))
        }
        if let ticket { try await wait(for: ticket) }
        await inSlices { tenant.state.withLock { $0.head.continueCut(limit: Self.seriesPerSlice) } }
        for cut in tenant.state.withLock({ $0.pendingCuts }) {
            try await store(cut, of: tenant, isUrgent: isUrgent, report: &report)
        }
        await inSlices {
            tenant.state.withLock { $0.head.continueFinishing(limit: Self.seriesPerSlice) }
        }
        tenant.state.withLock { state in
            // The rest of the cut waits for other replicas.
            guard state.pendingCuts.isEmpty else { return }
            // Samples before the last cut are stored, also those of earlier attempts, so that these exemplars have no
            // more samples to be stored with.
            let over = min(now, state.schedule.cutBefore)
            state.exemplars.expirePending(
                before: BlockExemplars.times(around: over...over).lowerBound
            )
            metrics.exemplarsLost.increment(by: state.exemplars.takeLostCount())
            let cutBefore = takesAll ? .max : state.schedule.cutBefore
            let stored = storedThrough(cutBefore: cutBefore, at: now, of: tenant.tenant)
            state.storedThrough = max(
                state.storedThrough,
                stored,
                min(now, state.arrivals.cutThrough)
            )
        }
        guard heads.forgetIfEmpty(tenant) else { return }
        metrics.forgetSeries(of: tenant.tenant)
        forgottenTenants.withLock { $0[tenant.tenant] = log.currentSegment }
    }

    /// The time before which all received samples are stored.
    ///
    /// Samples that a flush did not cut are newer than the cut, and no sample was further in the future than the
    /// tenant's limit allows.
    private func storedThrough(cutBefore: Int64, at now: Int64, of tenant: TenantID) -> Int64 {
        guard cutBefore < .max else { return now }
        let ahead = limits.limits(for: tenant).creationGracePeriodMilliseconds
        let (time, overflows) = cutBefore.subtractingReportingOverflow(ahead)
        return overflows ? .min : min(now, time)
    }

    /// The age of the oldest sample that may be in no block, in milliseconds since it was received; nil if it is not
    /// known.
    public var unstoredAge: Int64? {
        guard life.takesReads else { return nil }
        // Read first, because a head that appears later has no older samples.
        let now = now()
        let oldest = heads.unordered.map { $0.state.withReadLock { $0.storedThrough } }.min() ?? now
        guard oldest > .min else { return nil }
        let (age, overflows) = now.subtractingReportingOverflow(oldest)
        return overflows ? nil : max(0, age)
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
    ) async throws {
        let isReplayed = tenant.state.withLock { $0.replayedCuts.contains(cut) }
        guard !isReplayed, let share = flushShare() else {
            try await publish(cut, of: tenant, .all, report: &report)
            return await finish(cut, of: tenant)
        }
        let now = now()
        let sharedAt = tenant.state.withLock { $0.sharedCuts[cut] }
        if !isUrgent {
            guard let sharedAt else {
                let own = share.share(of: tenant.tenant)
                try await publish(cut, of: tenant, .share(own), report: &report)
                tenant.state.withLock { $0.sharedCuts[cut] = now }
                return
            }
            // If the clock was set back, the delay must still end.
            guard now >= sharedAt + settings.replicaDelay || now < sharedAt else { return }
        }
        try await publish(cut, of: tenant, .missing, report: &report)
        await finish(cut, of: tenant)
    }

    /// Which series of a cut to store.
    private enum Part {
        case all
        /// Those that this ingester has to store before other replicas.
        case share(FlushShare.TenantShare)
        /// Those whose samples the store does not have yet.
        case missing
    }

    /// Stores series of a cut in one or more blocks for each window.
    private func publish(
        _ cut: UInt64,
        of tenant: TenantHead,
        _ part: Part,
        report: inout FlushReport
    ) async throws {
        try await traced(.job("flush", of: tenant.tenant.name, isRare: true)) { span in
            let before = report
            try await publishWindows(cut, of: tenant, part, report: &report)
            span?.set("engram.blocks", report.blocks - before.blocks)
            span?.set("engram.samples", report.samples - before.samples)
            if report.blocks > before.blocks { report.span = span }
        }
    }

    private func publishWindows(
        _ cut: UInt64,
        of tenant: TenantHead,
        _ part: Part,
        report: inout FlushReport
    ) async throws {
        // From the newest to the oldest, as ``Head/readCutSeries(_:window:slice:)`` wants it.
        for window in tenant.state.withLock({ $0.head.cutWindows(cut) }).reversed() {
            let isStored: @Sendable (Fingerprint) -> Bool
            switch part {
            case .all: isStored = { _ in false }
            case .share(let share): isStored = { !share.contains($0) }
            case .missing:
                let stored = try await storedSeries(cut, window: window, of: tenant)
                metrics.seriesFoundStored.increment(by: stored.count)
                isStored = { stored.contains($0) }
            }
            try await publish(cut, window: window, of: tenant, leavingOut: isStored, &report)
        }
    }

    /// Stores one window of a cut, one block after the other, so that only one of them is in memory.
    private func publish(
        _ cut: UInt64,
        window: Int64,
        of tenant: TenantHead,
        leavingOut isStored: @escaping @Sendable (Fingerprint) -> Bool,
        _ report: inout FlushReport
    ) async throws {
        let (count, exemplars, metadata) = tenant.state.withLock { state in
            let (end, isBeyond) = window.addingReportingOverflow(settings.blockDuration)
            return (
                state.head.cutSeriesCount(cut),
                state.exemplars.pending(before: isBeyond ? .max : end), state.metadata.newest
            )
        }
        var writer = WindowWriter(
            tenant: tenant.tenant,
            window: window,
            exemplars: exemplars,
            metadata: metadata,
            settings: settings
        )
        var next = 0
        while next < count {
            let block: NewBlock?
            (block, writer, next) = try await workers.run { [writer, next] in
                var (writer, next, samples) = (writer, next, SampleColumns())
                while next < count {
                    let slice = next..<min(count, next + min(writer.room, Self.seriesPerSlice))
                    next = slice.upperBound
                    let series = tenant.state.withLock {
                        $0.head.readCutSeries(cut, window: window, slice: slice)
                    }
                    for series in series where !isStored(series.fingerprint) {
                        series.decode(into: &samples)
                        writer.add(series.labels, series.fingerprint, samples)
                    }
                    if writer.room == 0 { break }
                }
                return (try writer.finishBlock(), writer, next)
            }
            guard let block else { continue }
            try await traced("store block") { span in
                span?.set("engram.block", "\(block.record.id)")
                span?.set("engram.bytes", block.record.size)
                tenant.state.withLock { _ = $0.unconfirmedBlocks.insert(block.record.id) }
                try await publish(block)
                tenant.state.withLock { _ = $0.unconfirmedBlocks.remove(block.record.id) }
            }
            metrics.blocksFlushed.increment()
            report.blocks += 1
            report.samples += block.record.sampleCount
        }
        let stored = writer.storedExemplars
        tenant.state.withLock { $0.exemplars.markStored(exemplars, stored) }
    }

    private func publish(_ block: NewBlock) async throws {
        var block = block
        block.deletionsSeen = deletionsSeen.withLock { $0 }
        do {
            try await store.publish(block)
        } catch StoreError.deleted(_, let newest) where block.deletionsSeen == nil {
            // This ingester had stored all samples that these deletions apply to before they were processed. So these
            // are new samples, written after the deletions.
            block.deletionsSeen = newest
            try await store.publish(block)
        }
    }

    /// Removes a cut that is in blocks.
    private func finish(_ cut: UInt64, of tenant: TenantHead) async {
        // A query that has asked this ingester before has the samples from memory. One that asks later reads the
        // catalog afterwards, and finds the blocks.
        let idleBefore = now() - idleTime
        tenant.state.withLock { state in
            state.head.startFinishing(cut, removingSeriesIdleSince: idleBefore)
            state.flushedAt = settings.uptime()
            state.pendingCuts.removeAll { $0 == cut }
            state.sharedCuts[cut] = nil
            state.replayedCuts.remove(cut)
            if state.pendingCuts.isEmpty { state.unconfirmedBlocks = [] }
            _ = note(LogRecordEncoder.cutFinished(tenant: tenant.tenant, id: cut))
        }
        await inSlices {
            tenant.state.withLock { $0.head.continueFinishing(limit: Self.seriesPerSlice) }
        }
    }

    /// Series that are read while the head's lock is held.
    static let seriesPerSlice = 1024

    /// Appends the record of a cut twice.
    ///
    /// If one copy is damaged, the other still prevents that samples are stored again. Reading both copies has the same
    /// effect as reading one.
    ///
    /// - Returns: nil if the record cannot be appended. While the old log is being read, the record would be in the
    ///   wrong order, and a log that has failed accepts nothing. After a crash these samples are then read and stored
    ///   again, which is harmless.
    func note(_ record: [UInt8]) -> LogTicket? {
        guard life.takesReads, log.failureReason == nil else { return nil }
        _ = append(record)
        return append(record)
    }
}
