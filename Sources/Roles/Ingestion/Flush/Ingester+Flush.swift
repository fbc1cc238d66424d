internal import ClusterInterface

extension Ingester {
    /// Stores the windows that have ended, and the cuts that earlier flushes have left pending.
    ///
    /// The ingester stores its own share of a window's series immediately. Later it stores any series that no other
    /// replica has stored. So each sample is normally stored only once. A tenant whose flush has failed is skipped for
    /// a while.
    public func flushDue() async -> FlushReport {
        guard life.takesReads else { return FlushReport() }
        return await flusher.flush(flusher.readyTenants, isUrgent: false) { state, now in
            state.schedule.due(at: now)
        }
    }

    /// Flushes all samples that the store does not have yet, even if their time window has not ended.
    public func flushAll() async -> FlushReport {
        // Do not flush during the replay, because the log may be only partly read and its segments are still needed.
        guard life.takesReads else { return FlushReport() }
        log.rotate()
        return await flusher.flush(nil, isUrgent: true) { _, _ in .max }
    }

    /// The age in milliseconds of the oldest sample that may not be in a block yet, measured from its arrival; nil if
    /// the age is not known.
    public var unstoredAge: Int64? {
        guard life.takesReads else { return nil }
        // Read the time before listing the heads. If a head is created too late to be listed, all its samples arrive
        // after this time.
        let now = now()
        let times = heads.unordered.map { $0.state.withReadLock { $0.storedThrough } }
        let (oldest, newest) = (times.min() ?? now, times.max() ?? now)
        // A time in the future was recorded before the clock was set back. It says nothing about the samples that have
        // arrived since then.
        guard oldest > .min, newest <= now + TenantHead.clockTolerance else { return nil }
        let (age, overflows) = now.subtractingReportingOverflow(oldest)
        return overflows ? nil : max(0, age)
    }
}
