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

    /// The newest deletion that all ``unrestoredTenants`` have seen; nil if there are no such tenants.
    package var deletionsSeenByUnrestored: Int64? { missedDeletions.seenByStalled }

    /// Flushes the samples that missed deletions may cover; call ``removeMissedDeletions()`` afterwards.
    ///
    /// While ``setDeletionsSeen(_:)`` is in force, this flushes all samples, and each tenant that fails becomes one of
    /// the ``unrestoredTenants``. Otherwise it only retries the failed cuts of these tenants.
    package func flushForMissedDeletions() async -> FlushReport {
        let missed = missedDeletions
        guard missed.seenByAll != nil else {
            let stalled = missed.stalledTenants.compactMap { heads.existing($0) }
            return await flusher.flush(stalled, isUrgent: true) { _, _ in nil }
        }
        let report = await flushAll()
        for (tenant, _) in report.failures where !report.isAbandoned {
            let cuts = pendingCuts(of: tenant)
            flusher.publisher.missedDeletions.withLock { $0.stall(tenant, pendingCuts: cuts) }
        }
        return report
    }

    /// Removes from memory and from the log what was deleted while the ingester was away; call it after a flush.
    ///
    /// It skips the ``unrestoredTenants`` that are still not flushed, and lets the others be read again. It does nothing
    /// if the ingester has missed no deletion.
    package func removeMissedDeletions() async throws {
        let missed = missedDeletions
        guard life.takesReads else { return }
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
            if log.failureReason == nil { try await flusher.trimmer.trim(tenant) }
        }
        // Make the log's records of the flush durable. Otherwise a replay could flush the samples again without a mark.
        if missed.seenByAll != nil || !flushed.isEmpty, log.failureReason == nil {
            try await journal.wait(for: log.rotate())
        }
        for tenant in flushed {
            let cuts = pendingCuts(of: tenant)
            flusher.publisher.missedDeletions.withLock { $0.release(tenant, pendingCuts: cuts) }
        }
    }

    private func pendingCuts(of tenant: TenantID) -> [UInt64] {
        heads.existing(tenant)?.state.withReadLock { $0.pendingCuts } ?? []
    }
}
