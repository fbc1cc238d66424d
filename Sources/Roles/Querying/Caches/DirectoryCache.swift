internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import Scheduling
internal import Telemetry

/// Caches directories of blocks.
///
/// Blocks never change, so an entry is never outdated.
struct DirectoryCache: Sendable {
    struct Key: Hashable, Sendable {
        var tenant: TenantID
        var block: BlockID
    }

    private let cache: ShardedCache<Key, BlockDirectory>

    /// - Parameters:
    ///   - limit: The maximum number of bytes of all directories together.
    ///   - shardCount: The number of cache shards, which share `limit` equally.
    init(limit: Int, shardCount: Int = 4, in ledger: MemoryLedger? = nil) {
        cache = ShardedCache(
            limit: limit,
            shardCount: shardCount,
            metrics: CacheMetrics(cache: "directories"),
            in: ledger
        )
    }

    subscript(key: Key) -> BlockDirectory? { cache[key] }

    func insert(_ directory: BlockDirectory, for key: Key) {
        cache.insert(directory, size: directory.memorySize, for: key, of: key.tenant)
    }

    /// Bytes of the directories in the cache.
    var size: Int { cache.size }
}
