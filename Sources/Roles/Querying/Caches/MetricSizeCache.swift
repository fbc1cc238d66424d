internal import ClusterInterface
internal import Scheduling
internal import Telemetry

/// Caches the size in bytes of each metric of a block; see ``MetricSizes``.
///
/// Blocks never change, so an entry is never outdated.
struct MetricSizeCache: Sendable {
    private let cache: ShardedCache<DirectoryCache.Key, [Int]>

    /// - Parameter limit: The maximum number of bytes of all entries together.
    init(limit: Int, in ledger: MemoryLedger) {
        cache = ShardedCache(limit: limit, metrics: CacheMetrics(cache: "sizes"), in: ledger)
    }

    subscript(block: BlockRecord) -> [Int]? { cache[key(block)] }

    func insert(_ sizes: [Int], for block: BlockRecord) {
        cache.insert(sizes, size: 128 + 8 * sizes.count, for: key(block), of: block.tenant)
    }

    private func key(_ block: BlockRecord) -> DirectoryCache.Key {
        DirectoryCache.Key(tenant: block.tenant, block: block.id)
    }
}
