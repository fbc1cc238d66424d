internal import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Synchronization

extension Ingester {
    /// The approximate memory size of all heads, in bytes.
    public var memorySize: Int {
        (heads.unordered + (replayer.gate.temporaryHeads?.unordered ?? [])).reduce(0) { sum, head in
            sum + head.state.withReadLock { $0.approximateSize }
        }
    }

    /// Compares the memory of all heads with `IngestionSettings.maximumMemory`; call it about once a second.
    ///
    /// Above 80% of the limit, the records of series that have left memory are freed. If that is not enough, the oldest
    /// samples of the largest tenants are flushed before their window ends. If memory is still short, these tenants'
    /// series without samples are removed from memory too. From 90%, tenants that use more than their share cannot add
    /// series, and at the limit they cannot write at all.
    ///
    /// - Returns: The report of the flush; nil if no flush was needed.
    public func watchMemory() async -> FlushReport? {
        metrics.memoryLimit.record(marks.limit)
        let isHigh = measureMemory() > marks.highMark
        // Do nothing during a replay, because removing series would invalidate the series numbers that the replay uses.
        // The replay calls `relieveReplay` itself at points where series can safely be removed.
        guard isHigh, life.takesReads, relief.withLock({ $0.isDue(at: now()) }) else {
            return nil
        }
        await freeUnusedRecords()
        guard measureMemory() > marks.highMark else {
            relief.withLock { $0.noteSuccess() }
            return nil
        }
        let report = await relieveMemory()
        if measureMemory() > marks.highMark {
            for tenant in largestTenants { await removeEmptySeries(of: tenant) }
        }
        let left = measureMemory()
        relief.withLock { relief in
            // If a flush does not free memory, repeating it at once would only make small blocks.
            if left > marks.highMark {
                relief.noteFailure(at: now())
            } else {
                relief.noteSuccess()
            }
        }
        return report
    }

    /// - Throws: ``IngesterError/overloaded(what:limit:)`` if the tenant may not write.
    func checkMemory(forWriteOf tenant: TenantID, weight: Int) throws(IngesterError) {
        guard ledger.shortage(of: tenant, weight: weight, for: .samples) != nil else { return }
        // Measure the head first, so that no write is refused because of an estimate.
        if let head = heads.existing(tenant), head.memory.isEstimated { head.measure() }
        if let shortage = ledger.shortage(of: tenant, weight: weight, for: .samples) {
            throw IngesterError(shortage)
        }
    }

    /// The error for a tenant that may not add series because memory is short; nil if it may add them.
    func refusal(ofNewSeries tenant: TenantID, weight: Int) -> IngesterError? {
        let found = ledger.shortage(
            of: tenant,
            weight: weight,
            for: .samples,
            limit: marks.seriesMark
        )
        guard let found, found.refusal != .crowded else { return nil }
        let suffix = found.refusal == .limit ? ", nine tenths of ingester.maxMemory" : ""
        return IngesterError(found, suffix: suffix + "; its new series have to wait")
    }

    /// - Returns: The total size of all heads in bytes.
    private func measureMemory() -> Int {
        let all = heads.unordered + (replayer.gate.temporaryHeads?.unordered ?? [])
        let total = all.reduce(0) { $0 + $1.measure() }
        metrics.memory.record(total)
        return total
    }

    /// Compacts the series table of each head in which removed series have left many unused records.
    private func freeUnusedRecords() async {
        for tenant in heads.all where tenant.state.withReadLock({ $0.head.canCompactSeries }) {
            // A removal that selects no series only renumbers the series and frees the unused records.
            await removeEmptySeries(of: tenant) { _, _ in false }
        }
    }

    /// The tenants that have to give memory back.
    private var largestTenants: [TenantHead] {
        let all = heads.all
        let sizes = all.map { head in head.state.withReadLock { $0.approximateSize } }
        return marks.largest(of: sizes).map { all[$0] }
    }

    /// How much recent data each successive early flush keeps in memory, as a divisor of the block duration.
    ///
    /// The first flush keeps half a window, and the second an eighth. The last value, 0, means that the flush keeps
    /// nothing, not even samples with timestamps in the future.
    private static let keptShares: [Int64] = [2, 8, 0]

    /// Stores the oldest samples of the largest tenants until memory is down to ``MemoryMarks/target``, everything is
    /// flushed, or a flush fails.
    private func relieveMemory() async -> FlushReport {
        var report = FlushReport()
        metrics.earlyFlushes.increment()
        for share in Self.keptShares {
            let chosen = largestTenants
            guard !chosen.isEmpty else { break }
            let kept = share == 0 ? 0 : settings.blockDuration / share
            let part = await flusher.flush(chosen, isUrgent: true) { state, now in
                // Pending cuts have to be stored first.
                guard state.pendingCuts.isEmpty else { return nil }
                return share == 0 ? Int64.max : now - kept
            }
            report.add(part)
            if !part.failures.isEmpty { break }
        }
        return report
    }

    /// Flushes samples during the replay of the log, if the heads have become too large.
    ///
    /// Such a flush is not recorded in the log. After a crash the samples are replayed and stored again, and queries
    /// merge the copies.
    public func relieveReplay() async -> FlushReport? {
        guard measureMemory() > marks.highMark else { return nil }
        flusher.publisher.missedDeletions.withLock { $0.noteUnloggedCuts() }
        return await relieveMemory()
    }
}
