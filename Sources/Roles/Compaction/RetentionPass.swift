internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel

/// Rewrites the blocks of one tenant without their expired series.
///
/// Each block that was checked or written is marked in the catalog, and is not read again until more series expire in
/// it. New blocks have no mark, whether they come from late samples, an import or a merge. The pass can safely be
/// interrupted at any point and restarted.
struct RetentionPass {
    /// A block that may have expired series.
    typealias Job = (block: BlockRecord, step: RetentionPlan.Step)

    /// The result of a pass.
    struct Report: Sendable {
        /// Blocks that were written again, or removed because nothing was left of them.
        var blocks = 0
        var samples = 0
        /// The number of bytes by which the blocks have shrunk.
        var size = 0
        /// Whether blocks are left for the next pass.
        var isCut = false
        /// Why blocks were left as they are.
        var failures: [String] = []
    }

    let store: any BlockMaintenance
    let marks: any RetentionStore
    let workers: any WorkerPool
    let settings: CompactionSettings
    let lease: Lease
    /// The current retention policy; the pass records it in the store before removing any series.
    let applied: AppliedRetention
    /// Whether the tenant's retention policy is still the one that the jobs were planned with.
    let isCurrent: @Sendable () -> Bool

    /// The maximum number of blocks per tenant and pass, so that a backlog does not delay merges and other tenants.
    private static let maximumBlocks = 256
    /// A pass stops once the blocks that it has rewritten for one tenant reach this total size in bytes.
    private static let maximumSize = 2 << 30
    /// The maximum number of label pages that are decoded at the same time.
    private static let pagesPerStep = 32

    /// Returns the next blocks to check, oldest first.
    ///
    /// If more than `maximumBlocks` blocks are due, the result has one extra block, which signals that more remain.
    static func jobs(
        of plan: RetentionPlan,
        for tenant: TenantID,
        in marks: any RetentionStore
    ) async throws -> [Job] {
        var jobs: [Job] = []
        for step in plan.steps where jobs.count <= maximumBlocks {
            jobs += try await marks.blocks(
                of: tenant,
                endingIn: step.range,
                notMarked: step.finishedDigests,
                limit: maximumBlocks + 1 - jobs.count
            ).map { ($0, step) }
        }
        return jobs
    }

    /// - Throws: ``StoreError`` if the lease is lost or the store does not answer, the errors of the bucket,
    ///   ``MergeTooLarge``, `CancellationError`.
    func run(_ jobs: [Job]) async throws -> Report {
        var report = Report()
        var readSize = 0
        for (index, (block, step)) in jobs.enumerated() {
            try Task.checkCancellation()
            guard index < Self.maximumBlocks, readSize < Self.maximumSize, isCurrent() else {
                report.isCut = true
                break
            }
            do {
                var left = [block]
                if try await hasExpiredSeries(block, step) {
                    try await marks.add(applied)
                    readSize += block.size
                    left = try await rewrite(block, step)
                    report.blocks += 1
                    report.samples += left.reduce(block.sampleCount) { $0 - $1.sampleCount }
                    report.size += left.reduce(block.size) { $0 - $1.size }
                }
                try await marks.mark(left.map(\.id), of: lease.tenant, with: step.digest)
            } catch StoreError.notLive {
                // A merge or a deletion has replaced the block; the next pass checks the replacement.
                report.isCut = true
            } catch let error where error.concernsOneBlock {
                report.failures.append("\(error)")
            }
        }
        return report
    }

    private func hasExpiredSeries(
        _ block: BlockRecord,
        _ step: RetentionPlan.Step
    ) async throws -> Bool {
        do {
            let bytes = try await store.read(block, ranges: [block.directory])
            let directory = try BlockDirectory(decoding: bytes.first ?? [])
            let all = BlockSelection(
                directory: directory,
                matchers: [],
                seed: TenantSeed(lease.tenant)
            )
            let needed = step.expired[0].labelPages(in: directory)
            for start in stride(from: 0, to: needed.count, by: Self.pagesPerStep) {
                let pages = needed[start...].prefix(Self.pagesPerStep)
                let stored = try await store.read(block, ranges: pages.map(\.range))
                let isFound = try await workers.run {
                    var builder = BlockSeriesLabels()
                    let open = try zip(pages, stored).map { try $0.open($1, directory: directory) }
                    return all.series(in: open).contains { step.removes(builder.labels(of: $0)) }
                }
                if isFound { return true }
            }
            return false
        } catch let error as BlockFormatError {
            throw CompactionError.damaged(block: block.id, cause: "\(error)")
        }
    }

    /// - Returns: The blocks that have replaced `block`.
    private func rewrite(
        _ block: BlockRecord,
        _ step: RetentionPlan.Step
    ) async throws -> [BlockRecord] {
        let job = MergeJob(
            store: store,
            workers: workers,
            settings: settings,
            filter: SampleFilter { labels, _ in step.removes(labels) ? [.all] : [] },
            parents: [block],
            level: block.level,
            lease: lease
        )
        let children = try await job.stageChildren { _ in }.children
        // The children keep the block's `deletionsSeen`. The store refuses the replacement if another deletion has been
        // applied to the block meanwhile.
        try await store.replace([block], with: children, under: lease, grace: settings.grace)
        return children
    }
}
