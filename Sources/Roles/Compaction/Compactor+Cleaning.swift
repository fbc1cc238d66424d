internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel

extension Compactor {
    /// The maximum number of blocks that one call of the store deletes.
    private static var removalLimit: Int { 32 }

    /// Applies retention, and deletes blocks that were retired long enough ago.
    func clean(_ tally: PassTally) async throws {
        var last: TenantID?
        repeat {
            let page = try await store.tenantsWithBlocks(after: last, limit: Self.pageSize)
            last = page.last
            for tenant in page {
                try Task.checkCancellation()
                try await cleaning(tally) { try await self.applyRetention(of: tenant, tally) }
                try await cleaning(tally) { try await self.removeRetired(of: tenant, tally) }
            }
        } while last != nil
    }

    private func removeRetired(
        of tenant: TenantID,
        _ tally: PassTally
    ) async throws {
        while true {
            let removed = try await store.removeRetiredBlocks(
                of: tenant,
                limit: Self.removalLimit
            )
            metrics.removed.increment(by: removed.count)
            metrics.removedBytes.increment(by: removed.size)
            tally.update { report in
                report.removed += removed.count
                report.removedBytes += removed.size
            }
            guard removed.count == Self.removalLimit else { return }
        }
    }
}
