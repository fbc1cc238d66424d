internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// Rewrites one block without its deleted samples.
struct BlockDeletion {
    /// The replacement for a block.
    struct Result {
        /// The staged blocks that replace the block, or the block itself if none of its samples are deleted.
        var children: [BlockRecord]
        /// The number of removed samples, keyed by the number of the deletion request.
        var removed: [Int64: Int] = [:]
    }

    let store: any BlockMaintenance
    let workers: any WorkerPool
    let settings: CompactionSettings
    let lease: Lease

    /// - Throws: ``CompactionError``, and the errors of the store and the bucket.
    func stage(
        _ block: BlockRecord,
        without rules: DeletionRules,
        in place: DeletionRules.Place
    ) async throws -> Result {
        guard try await isMeant(block, rules, place) else { return Result(children: [block]) }
        let removed = RemovedSampleCounts()
        let job = MergeJob(
            store: store,
            workers: workers,
            settings: settings,
            filter: SampleFilter { labels, _ in
                rules.hidden(of: labels, in: place)
            } onDrop: { labels, columns in
                for (number, range) in rules.orders(on: labels, in: place) {
                    removed.add(columns.count(in: range), to: number)
                }
            },
            parents: [block],
            level: block.level,
            lease: lease
        )
        let children = try await job.stageChildren { _ in }.children
        return Result(children: children, removed: removed.counts)
    }

    /// Whether the deletion requests match any series of the block.
    ///
    /// Most blocks have no matching series, and need not be rewritten.
    private func isMeant(
        _ block: BlockRecord,
        _ rules: DeletionRules,
        _ place: DeletionRules.Place
    ) async throws -> Bool {
        do {
            let bytes = try await store.read(block, ranges: [block.directory])
            let directory = try BlockDirectory(decoding: bytes.first ?? [])
            for matchers in rules.selectors(in: place) {
                var selection = BlockSelection(
                    directory: directory,
                    matchers: matchers,
                    seed: TenantSeed(lease.tenant)
                )
                if !selection.need.isEmpty {
                    try selection.supply(try await store.read(block, ranges: selection.need))
                }
                if !selection.series.isEmpty { return true }
            }
            return false
        } catch let error as BlockFormatError {
            throw CompactionError.damaged(block: block.id, cause: "\(error)")
        }
    }
}

extension SeriesDeletion {
    /// Whether the deletion covers all samples of a block, so that the block need not be read.
    func removesAll(of block: BlockRecord) -> Bool {
        selectors.isEmpty && range.start <= block.range.start && block.range.end <= range.end
    }
}

/// The number of removed samples by deletion request.
private final class RemovedSampleCounts: Sendable {
    private let state = Mutex<[Int64: Int]>([:])

    var counts: [Int64: Int] { state.withLock { $0 } }

    func add(_ count: Int, to number: Int64) { state.withLock { $0[number, default: 0] += count } }
}
