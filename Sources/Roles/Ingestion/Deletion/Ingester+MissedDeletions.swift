internal import ClusterInterface
package import MetricsModel
internal import Synchronization
internal import WriteAheadLog

/// Applies the deletions that were processed while this ingester was away; see ``MissedDeletions``.
extension Ingester {
    var missedDeletions: MissedDeletions { flusher.publisher.missedDeletions.withLock { $0 } }

    /// Sets the deletion number that new blocks are marked with; see ``NewBlock/deletionsSeen``.
    ///
    /// nil ends the marking, except for the samples that the ingester has failed to flush since it was set.
    public func setDeletionsSeen(_ number: Int64?) {
        flusher.publisher.missedDeletions.withLock { $0.seenByAll = number }
    }

    /// Sets a check that has to pass before a block without a mark is stored.
    ///
    /// The check must throw if the ingester may have missed deletions that it has not been told of yet.
    package func confirmRegistration(with confirm: @escaping @Sendable () async throws -> Void) {
        flusher.publisher.registration.withLock { $0 = .init(confirm: confirm) }
    }

    /// The tenants whose reads are refused, because their samples from before the missed deletions are not flushed.
    package var unrestoredTenants: [TenantID] { missedDeletions.stalledTenants }

    /// The marks of the ``unrestoredTenants``, which the next run needs; nil if there are no such tenants.
    package var unrestoredText: String? { missedDeletions.text }

    /// Takes over the ``unrestoredText`` of the previous run; call it before the replay.
    ///
    /// - Returns: false if the text is damaged; the log must not be replayed then.
    package func resumeRestoring(from text: String) -> Bool {
        flusher.publisher.missedDeletions.withLock { $0.load(text) }
    }

    /// Marks all samples of the ``unrestoredTenants``; call it if the replay has skipped damaged records.
    package func forgetMarkedCuts() {
        flusher.publisher.missedDeletions.withLock { $0.forgetCuts() }
    }

    /// Flushes the samples that missed deletions may cover; call ``removeMissedDeletions()`` afterwards.
    ///
    /// While ``setDeletionsSeen(_:)`` is in force, this flushes all samples, and each tenant that fails becomes one of
    /// the ``unrestoredTenants``. Otherwise it only retries these tenants.
    package func flushForMissedDeletions() async -> FlushReport {
        guard life.takesReads else { return FlushReport() }
        let missed = missedDeletions
        let stalled = missed.stalledTenants.compactMap(heads.existing)
        let report: FlushReport
        if missed.seenByAll != nil {
            report = await flushAll()
        } else if missed.stalledTenants.contains(where: missed.needsCut) {
            report = await flusher.flush(stalled, isUrgent: true) { _, _ in .max }
        } else {
            return await flusher.flush(stalled, isUrgent: true) { _, _ in nil }
        }
        // An abandoned flush may not have cut the samples of all tenants.
        guard !report.isAbandoned else { return report }
        // A mark can be tied to a cut only if a replay would restore that cut.
        if log.failureReason == nil { try? await journal.wait(for: log.rotate()) }
        let areCutsLogged = log.failureReason == nil && !Task.isCancelled
        for tenant in report.failures.map(\.tenant) + missed.stalledTenants {
            let cuts = areCutsLogged ? pendingCuts(of: tenant) : nil
            flusher.publisher.missedDeletions.withLock { $0.stall(tenant, pendingCuts: cuts) }
        }
        return report
    }

    /// Removes from memory and from the log what was deleted while the ingester was away; call it after a flush.
    ///
    /// It skips the ``unrestoredTenants`` that are still not flushed, and lets the others be read again. It does nothing
    /// if the ingester has missed no deletion.
    ///
    /// - Returns: false if the log has to record a flush or a removal, but has failed.
    @discardableResult
    package func removeMissedDeletions() async throws -> Bool {
        let missed = missedDeletions
        guard life.takesReads else { return true }
        var needsLog = !missed.stalledTenants.isEmpty
        let tenants = Set(
            heads.all.map(\.tenant) + flusher.trimmer.forgottenTenants + missed.stalledTenants
        )
        var flushed: [TenantID] = []
        for tenant in tenants.sorted() {
            guard let seen = missed.seen(by: tenant),
                !missed.awaitsFlush(of: tenant, pendingCuts: pendingCuts(of: tenant))
            else { continue }
            flushed.append(tenant)
            guard let rules = try await deletionSource?.missed(of: tenant, after: seen),
                rules.concern(.memory)
            else { continue }
            if let head = heads.existing(tenant) { await removeDeleted(from: head, rules) }
            needsLog = true
            if log.failureReason == nil { try await flusher.trimmer.trim(tenant) }
        }
        // Make the log's records of the flush durable. Otherwise a replay could flush the samples again without a mark.
        if missed.seenByAll != nil || !flushed.isEmpty, log.failureReason == nil {
            try await journal.wait(for: log.rotate())
        }
        guard !needsLog || log.failureReason == nil else { return false }
        for tenant in flushed {
            let cuts = pendingCuts(of: tenant)
            flusher.publisher.missedDeletions.withLock { $0.release(tenant, pendingCuts: cuts) }
        }
        return true
    }

    private func pendingCuts(of tenant: TenantID) -> [UInt64] {
        heads.existing(tenant)?.state.withReadLock { $0.pendingCuts } ?? []
    }
}
