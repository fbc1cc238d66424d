internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel

extension Compactor {
    /// Processes deletion requests.
    ///
    /// This runs before the merges, because a block is not merged while a request still has to be applied to it.
    func delete(_ tally: PassTally) async throws {
        guard let deletions else { return }
        // Remember that the bucket is unavailable. Otherwise the pass would wait for it again for each tenant.
        var isBucketAway = false
        for tenant in try await store.tenantsWithDeletions() {
            try Task.checkCancellation()
            try await cleaning(tally, deletionOf: tenant) {
                let lease = try await self.store.acquireLease(
                    "deletions",
                    of: tenant,
                    holder: self.settings.holder,
                    lasting: self.settings.leaseDuration
                )
                guard let lease else { return }
                let pass = DeletionPass(
                    store: self.store,
                    workers: self.workers,
                    settings: self.settings,
                    deletions: deletions,
                    lease: lease,
                    isBucketAway: isBucketAway
                )
                let keeper = self.leaseKeeper
                do {
                    let done = try await keeper.keep(lease) { try await pass.run() }
                    self.metrics.samplesDeleted.increment(by: done.samples)
                    isBucketAway = done.isBucketAway
                    if done.failure == nil || done.blocks > 0 {
                        self.onEvent(.deleted(tenant, blocks: done.blocks, samples: done.samples))
                    }
                    if let cause = done.failure { self.fail(cause, tally, deletionOf: tenant) }
                } catch {
                    try? await self.store.releaseLease(lease)
                    throw error
                }
                try await self.store.releaseLease(lease)
            }
        }
    }
}
