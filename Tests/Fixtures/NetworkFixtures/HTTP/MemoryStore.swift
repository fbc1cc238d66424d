import ClusterInterface
import MetricsModel
import Synchronization

/// An in-memory store that a test can make unavailable.
final class MemoryStore: BlockStore, BlockCatalog {
    private let state = Mutex((blocks: [NewBlock](), isAway: false))

    var blockCount: Int { state.withLock { $0.blocks.count } }

    func setAway(_ isAway: Bool) { state.withLock { $0.isAway = isAway } }

    func publish(_ block: NewBlock) async throws -> Bool {
        try state.withLock { state in
            if state.isAway { throw StoreError.unavailable("no answer") }
            state.blocks.append(block)
            return true
        }
    }

    func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord] {
        try state.withLock { state in
            if state.isAway { throw StoreError.unavailable("no answer") }
            return state.blocks.map(\.record)
                .filter { $0.tenant == tenant && $0.range.overlaps(range) }
        }
    }

    func tenantsWithBlocks(after tenant: TenantID?, limit: Int) async throws -> [TenantID] {
        state.withLock { state in
            Array(
                Set(state.blocks.map(\.record.tenant)).sorted()
                    .filter { one in tenant.map { $0 < one } ?? true }.prefix(limit)
            )
        }
    }

    func metrics(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [BlockMetrics] {
        try state.withLock { state in
            if state.isAway { throw StoreError.unavailable("no answer") }
            return state.blocks
                .filter { $0.record.tenant == tenant && $0.record.range.overlaps(range) }
                .map { BlockMetrics(range: $0.record.range, metrics: $0.metrics) }
        }
    }

    func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try state.withLock { state in
            guard let found = state.blocks.first(where: { $0.record == block }) else {
                throw StoreError.missing("block \(block.id)")
            }
            return ranges.map { Array(found.body[$0]) }
        }
    }
}
