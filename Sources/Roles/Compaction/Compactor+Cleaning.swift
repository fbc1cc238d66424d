internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel

extension Compactor {
    /// Most blocks that one call of the store deletes.
    private static var removalLimit: Int { 32 }

    /// Retires blocks at the end of their retention, and deletes blocks that were retired long enough ago.
    func clean(_ tally: PassTally) async throws {
        var last: TenantID?
        repeat {
            let page = try await store.tenantsWithBlocks(after: last, limit: Self.pageSize)
            last = page.last
            for tenant in page {
                try Task.checkCancellation()
                try await cleaning(tally) {
                    let expired = try await self.retireExpired(of: tenant)
                    tally.update { $0.expired += expired }
                    try await self.removeRetired(of: tenant, tally)
                }
            }
        } while last != nil
    }

    private func retireExpired(of tenant: TenantID) async throws -> Int {
        guard let oldest = retention.oldestTime(of: tenant) else { return 0 }
        let early = TimeRange(start: .min, end: oldest)
        let blocks = try await store.blocks(of: tenant, overlapping: early)
        guard blocks.contains(where: { $0.range.end <= oldest }) else { return 0 }
        let lease = try await store.acquireLease(
            "retention",
            of: tenant,
            holder: settings.holder,
            lasting: settings.leaseDuration
        )
        guard let lease else { return 0 }
        let count = try await store.retireBlocks(
            endingBy: oldest,
            under: lease,
            grace: settings.grace
        )
        metrics.expired.increment(by: count)
        try await store.releaseLease(lease)
        return count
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
