package import ClusterInterface
internal import HeadStorage
internal import MetricsModel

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

    /// Flushes the tenants that may have unflushed samples which arrived at least `age` milliseconds ago.
    ///
    /// A failed flush leaves a pending cut, which the next call tries to store again. That call adds a new cut only if
    /// the pending cuts may not cover all samples that are at least `age` old.
    package func flush(olderThan age: Int64) async -> FlushReport {
        guard life.takesReads else { return FlushReport() }
        let now = now()
        let due = heads.all.filter { head in
            head.state.withReadLock { $0.unstoredAge(at: now) ?? .max >= age }
        }
        @Sendable func needsCut(_ state: borrowing TenantHead.State) -> Bool {
            state.pendingCuts.isEmpty || state.arrivals.cutThrough <= now - age
        }
        if due.contains(where: { $0.state.withReadLock { needsCut($0) } }) { log.rotate() }
        return await flusher.flush(due, isUrgent: true) { state, _ in needsCut(state) ? .max : nil }
    }

    /// Stores the cuts for which the database may have committed a block without this ingester learning of it.
    ///
    /// - Returns: nil while the replay is running, because the log may still hold such cuts.
    package func flushUnconfirmed() async -> FlushReport? {
        guard life.takesReads else { return replayer.gate.hasFailed ? FlushReport() : nil }
        let due = heads.all.filter { head in head.state.withReadLock { $0.hasUnconfirmedCuts } }
        guard !due.isEmpty else { return FlushReport() }
        return await flusher.flush(due, isUrgent: true) { _, _ in nil }
    }

    /// For each tenant that ``flushUnconfirmed()`` has yet to flush, the time range of its pending cuts.
    package var unconfirmedFlushes: [DataLoss] {
        heads.all.compactMap { head in
            let windows = head.state.withReadLock { state in
                state.hasUnconfirmedCuts
                    ? state.pendingCuts.flatMap { state.head.cutWindows($0) } : []
            }
            guard let first = windows.min(), let last = windows.max() else { return nil }
            let (end, overflows) = last.addingReportingOverflow(settings.blockDuration)
            let range = TimeRange(start: first, end: overflows ? .max : end)
            return DataLoss(tenant: head.tenant, range: range, cause: .flushUnconfirmed)
        }
    }

    /// The age in milliseconds of the oldest sample that may not be in a block yet, measured from its arrival; nil if
    /// the age is not known.
    public var unstoredAge: Int64? { unstoredAge(exceptOf: []) }

    /// The ``unstoredAge`` of all tenants but the given ones.
    func unstoredAge(exceptOf tenants: Set<TenantID>) -> Int64? {
        guard life.takesReads else { return nil }
        // Read the time before listing the heads. If a head is created too late to be listed, all its samples arrive
        // after this time.
        let now = now()
        var oldest: Int64 = 0
        for head in heads.unordered where !tenants.contains(head.tenant) {
            guard let age = head.state.withReadLock({ $0.unstoredAge(at: now) }) else { return nil }
            oldest = max(oldest, age)
        }
        return oldest
    }
}

extension TenantHead.State {
    /// Whether the database may have committed a block of a pending cut without this ingester learning of it.
    fileprivate var hasUnconfirmedCuts: Bool { !unconfirmedBlocks.isEmpty || !replayedCuts.isEmpty }

    /// The ``Ingester/unstoredAge`` of this tenant.
    fileprivate func unstoredAge(at now: Int64) -> Int64? {
        // A time in the future was recorded before the clock was set back. It says nothing about the samples that have
        // arrived since then.
        guard storedThrough > .min, storedThrough <= now + TenantHead.clockTolerance else {
            return nil
        }
        let (age, overflows) = now.subtractingReportingOverflow(storedThrough)
        return overflows ? nil : max(0, age)
    }
}
