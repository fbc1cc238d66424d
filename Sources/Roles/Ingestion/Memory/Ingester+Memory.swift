internal import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Synchronization

extension Ingester {
    /// Bytes of memory of all heads, about.
    public var memorySize: Int {
        (heads.unordered + (replayGate.aside?.unordered ?? [])).reduce(0) { sum, head in
            sum + head.state.withReadLock { $0.approximateSize }
        }
    }

    /// Compares the memory of all heads with `IngestionSettings.maximumMemory`; call it about once a second.
    ///
    /// From four fifths of the limit on, the oldest samples of the largest tenants are stored before their window ends.
    /// If that is not enough, their series without samples leave memory too. From nine tenths on, tenants with more than
    /// their share cannot add series, and at the limit they cannot write.
    ///
    /// - Returns: What was flushed; nil if there was no need.
    public func watchMemory() async -> FlushReport? {
        metrics.memoryLimit.record(budget.limit)
        let level = budget.level(of: measureMemory())
        // A replay refers to series by their numbers, and calls `relieveReplay` when they may leave memory.
        guard level != .normal, life.takesReads, relief.withLock({ $0.isDue(at: now()) }) else {
            return nil
        }
        let report = await relieveMemory()
        if measureMemory() > budget.highMark {
            for tenant in largestTenants { await removeEmptySeries(of: tenant) }
        }
        let left = measureMemory()
        relief.withLock { relief in
            // If a flush does not free memory, repeating it at once would only make small blocks.
            if left > budget.highMark {
                relief.noteFailure(at: now())
            } else {
                relief.noteSuccess()
            }
        }
        return report
    }

    /// Measures memory again if writes have added much since the last time.
    ///
    /// ``watchMemory()`` alone would be too late: a second is long for a flood of series, and a flush takes longer.
    func noteGrowth(by append: BatchAppend) {
        if memory.grow(by: append.estimatedGrowth, step: budget.step) { _ = measureMemory() }
    }

    /// Decides anew whose writes are refused.
    ///
    /// - Returns: Bytes of all heads.
    private func measureMemory() -> Int {
        var uses: [TenantID: MemoryShares.Use] = [:]
        var total = 0
        for head in heads.unordered + (replayGate.aside?.unordered ?? []) {
            let (size, overhead) = head.state.withReadLock {
                ($0.approximateSize, $0.head.flushOverhead)
            }
            let weight = max(1, limits.limits(for: head.tenant).tenantWeight)
            // Series with one sample grow by a third when they are cut. The remedy must not cause more refusals.
            uses[head.tenant, default: MemoryShares.Use(size: 0, weight: weight)].size +=
                max(0, size - overhead)
            total += size
        }
        memory.set(MemoryShares(uses, budget: budget))
        metrics.memory.record(total)
        return total
    }

    /// The tenants that have to give memory back.
    private var largestTenants: [TenantHead] {
        let all = heads.all
        let sizes = all.map { head in head.state.withReadLock { $0.approximateSize } }
        return budget.largest(of: sizes).map { all[$0] }
    }

    /// Fractions of a window that stay in memory, largest first; 0 also stores samples with timestamps in the future.
    private static let keptShares: [Int64] = [2, 8, 0]

    /// Stores the oldest samples of the largest tenants until memory is below the limit, or until flushing frees no
    /// more.
    private func relieveMemory() async -> FlushReport {
        var report = FlushReport()
        metrics.earlyFlushes.increment()
        for share in Self.keptShares {
            let chosen = largestTenants
            guard !chosen.isEmpty else { break }
            let kept = share == 0 ? 0 : settings.blockDuration / share
            let part = await flush(chosen, isUrgent: true) { state, now in
                // Cuts that wait for the store have to go first.
                guard state.pendingCuts.isEmpty else { return nil }
                return share == 0 ? Int64.max : now - kept
            }
            report.add(part)
            if !part.failures.isEmpty { break }
        }
        return report
    }

    /// Stores samples while the old log is being read, if the heads have become too large.
    ///
    /// The log does not record it. After a crash the samples are read and stored again, and queries merge the copies.
    public func relieveReplay() async -> FlushReport? {
        guard budget.level(of: memorySize) != .normal else { return nil }
        return await relieveMemory()
    }
}
