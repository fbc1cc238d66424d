internal import ClusterInterface
public import MetricsModel

/// Processes the deletion requests of one tenant.
///
/// First all ingesters flush the tenant's samples. Then blocks that hold deleted samples are rewritten without them.
/// The pass can safely be interrupted at any point and restarted, because a request advances to a phase only when all
/// the work that the phase requires is complete.
struct DeletionPass {
    /// The protocols that the store has to conform to.
    typealias Store = BlockMaintenance & DeletionStore

    let store: any Store
    let workers: any WorkerPool
    let settings: CompactionSettings
    let deletions: DeletionSupport
    let lease: Lease
    /// Whether the bucket counts as unavailable.
    ///
    /// If so, blocks in the bucket are left for the next pass, unless they can be removed without being read.
    var isBucketAway = false

    /// The number of refused bucket requests after which the pass stops reading blocks from the bucket.
    private static let maximumRefusals = 8

    /// The result of a pass.
    struct Report: Sendable, Equatable {
        /// Requests that are now processed.
        var finished = 0
        /// Blocks that were written again, or removed because nothing was left of them.
        var blocks = 0
        var samples = 0
        /// Why some blocks could not be processed.
        ///
        /// The deletion requests that do not overlap these blocks are finished nevertheless.
        var failure: String?
        var isBucketAway = false
    }

    /// - Throws: ``StoreError``, `CancellationError`, and the errors of asking ingesters to
    ///   flush.
    func run() async throws -> Report {
        try await storeWhatIsInMemory()
        let stored = try await store.deletionsInForce(of: lease.tenant, overlapping: .all)
            .filter { $0.phase == .stored }
        var report = Report(isBucketAway: isBucketAway)
        guard let newest = stored.last else { return report }
        let rules = try DeletionRules(stored, parse: deletions.parse)
        let range = stored.reduce(TimeRange(start: 0, end: 0)) { $0.union($1.range) }
        let blocks = try await store.blocks(
            of: lease.tenant,
            overlapping: range,
            notSeen: newest.number,
            limit: .max
        )
        var (leftCount, refusals) = (0, 0)
        // Process the blocks in the database first, because they do not depend on the bucket being available.
        for block in blocks.filter({ $0.objectKey == nil }) + blocks.filter({ $0.objectKey != nil })
        {
            try Task.checkCancellation()
            let unseen = stored.filter {
                $0.number > block.deletionsSeen && $0.range.overlaps(block.range)
            }
            let mayRead =
                block.objectKey == nil || !report.isBucketAway && refusals < Self.maximumRefusals
            do {
                guard
                    let removed = try await apply(
                        unseen,
                        rules,
                        to: block,
                        newest.number,
                        mayRead: mayRead
                    )
                else {
                    leftCount += 1
                    continue
                }
                report.blocks += removed > 0 ? 1 : 0
                report.samples += removed
            } catch let error
                where error.concernsOneBlock || !(error is StoreError || error is CancellationError)
            {
                leftCount += 1
                report.failure = report.failure ?? "\(error)"
                let kind = (error as? ObjectStoreError)?.kind
                if kind == .unavailable || kind == .throttled { report.isBucketAway = true }
                if !error.concernsOneBlock, block.objectKey != nil { refusals += 1 }
            }
        }
        if leftCount > 0 {
            let cause = report.failure ?? "the bucket does not answer"
            report.failure = leftCount == 1 ? cause : "\(cause); \(leftCount) blocks are left"
        }
        // The store refuses to finish a request if a block has been stored meanwhile that the request still has to be
        // applied to. The next pass then retries the request.
        for deletion in stored where try await store.advance(deletion, to: .done) {
            report.finished += 1
        }
        return report
    }

    private func storeWhatIsInMemory() async throws {
        let ordered = try await store.deletionsInForce(of: lease.tenant, overlapping: .all)
            .filter { $0.phase == .ordered }
        guard !ordered.isEmpty, let storeSamples = deletions.storeSamples else { return }
        try await storeSamples(lease.tenant)
        for deletion in ordered { try await store.advance(deletion, to: .stored) }
    }

    /// - Parameter unseen: The deletion requests that still have to be applied to the block.
    /// - Returns: The number of samples that were removed from the block; nil if the block would have to be read but
    ///   `mayRead` is false.
    private func apply(
        _ unseen: [SeriesDeletion],
        _ rules: DeletionRules,
        to block: BlockRecord,
        _ seen: Int64,
        mayRead: Bool
    ) async throws -> Int? {
        var result = BlockDeletion.Result(children: [block])
        if let whole = unseen.first(where: { $0.removesAll(of: block) }) {
            result = BlockDeletion.Result(children: [], removed: [whole.number: block.sampleCount])
        } else if !unseen.isEmpty {
            guard mayRead else { return nil }
            let deletion = BlockDeletion(
                store: store,
                workers: workers,
                settings: settings,
                lease: lease
            )
            result = try await deletion.stage(
                block,
                without: rules,
                in: .block(seen: block.deletionsSeen)
            )
        }
        try await store.rewrite(
            block,
            as: result.children,
            seen: seen,
            removed: result.removed,
            under: lease,
            grace: settings.grace
        )
        return result.children.reduce(block.sampleCount) { $0 - $1.sampleCount }
    }
}

/// The dependencies for processing deletion requests, besides a store.
public struct DeletionSupport: Sendable {
    /// Returns the matchers of a PromQL selector.
    let parse: @Sendable (String) throws -> [LabelMatcher]
    /// Returns once every ingester has flushed its samples of a tenant, and throws if one has not.
    ///
    /// nil if ingesters cannot be asked; pending requests then stay pending.
    let storeSamples: (@Sendable (TenantID) async throws -> Void)?

    public init(
        parse: @escaping @Sendable (String) throws -> [LabelMatcher],
        storeSamples: (@Sendable (TenantID) async throws -> Void)?
    ) {
        self.parse = parse
        self.storeSamples = storeSamples
    }
}
