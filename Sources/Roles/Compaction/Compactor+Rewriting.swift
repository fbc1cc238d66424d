internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel

extension Compactor {
    /// The result of ``rewriteBlocks()``.
    package struct RewriteReport: Sendable, Equatable {
        package var count = 0
        /// The total size in bytes of the rewritten blocks before the rewrite.
        package var sizeBefore = 0
        package var sizeAfter = 0
        /// The number of blocks that are left unchanged, because the summaries of their series would make up too much
        /// of their size.
        package var unchanged = 0
        /// The number of blocks that were skipped because another worker holds the lease of their day.
        package var takenByOthers = 0
        package var failures: [String] = []
    }

    /// Rewrites the day-level blocks that have no summaries of their series, starting with each tenant's newest block.
    ///
    /// `docs/design/summaries.md` describes summaries. The rewrite can be cancelled and repeated. The report lists the
    /// blocks that failed; their failure does not affect other blocks.
    ///
    /// - Throws: ``StoreError`` if the catalog cannot be read, `CancellationError`.
    package func rewriteBlocks() async throws -> RewriteReport {
        var report = RewriteReport()
        var last: TenantID?
        repeat {
            let page = try await store.tenantsWithBlocks(after: last, limit: Self.pageSize)
            last = page.last
            for tenant in page {
                for block in try await store.blocks(of: tenant, overlapping: .all).reversed()
                where block.level >= CompactionPlan.dayLevel {
                    try Task.checkCancellation()
                    do {
                        if try await lacksSummaries(block) { try await rewrite(block, &report) }
                    } catch StoreError.notLive {
                        // Another worker has replaced the block meanwhile. The replacement has summaries, so nothing is
                        // left to do.
                    } catch let error where !(error is CancellationError) {
                        report.failures.append("block \(block.id) of tenant \(tenant): \(error)")
                    }
                }
            }
        } while last != nil
        return report
    }

    private func lacksSummaries(_ block: BlockRecord) async throws -> Bool {
        let bytes = try await store.read(block, ranges: [block.directory])
        let directory = try BlockDirectory(decoding: bytes.first ?? [])
        return !directory.hasSummaries && BlockLayout.getsSummaries(directory.range)
    }

    private func rewrite(_ block: BlockRecord, _ report: inout RewriteReport) async throws {
        let day = CompactionDay(tenant: block.tenant, containing: block.range.start)
        let lease = try await store.acquireLease(
            day.leaseName,
            of: day.tenant,
            holder: settings.holder,
            lasting: settings.leaseDuration
        )
        guard let lease else {
            report.takenByOthers += 1
            return
        }
        do {
            let merged = try await leaseKeeper.keep(lease) {
                try await self.merge([block], level: block.level, of: day, under: lease)
            }
            if merged.bytesOut == merged.bytesIn {
                report.unchanged += 1
            } else {
                report.count += 1
                report.sizeBefore += merged.bytesIn
                report.sizeAfter += merged.bytesOut
            }
        } catch {
            try? await store.releaseLease(lease)
            throw error
        }
        try await store.releaseLease(lease)
    }
}
