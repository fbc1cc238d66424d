internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import Scheduling
internal import Telemetry

/// Caches checked and decompressed pages of blocks, and longer-lived filters of their labels.
///
/// Blocks never change, so an entry is never outdated.
struct PageCache: Sendable {
    struct Key: Hashable, Sendable {
        let tenant: TenantID
        let block: BlockID
        /// The offset of the page in the block's body.
        let offset: Int
    }

    private let cache: ShardedCache<Key, OpenPage>
    /// Filters of label pages, which are small enough to stay cached after the pages are evicted.
    private let filters: ShardedCache<Key, LabelPageFilter>

    /// - Parameters:
    ///   - limit: The maximum number of bytes of all pages together; 0 disables the cache. Filters get an
    ///     eighth of that in addition.
    ///   - shardCount: The number of cache shards, which share `limit` equally. The default leaves room for several
    ///     pages in each shard.
    init(limit: Int, shardCount: Int? = nil, in ledger: MemoryLedger? = nil) {
        let shardCount = shardCount ?? max(1, min(16, limit / (4 << 20)))
        cache = ShardedCache(
            limit: limit,
            shardCount: shardCount,
            metrics: CacheMetrics(cache: "pages"),
            in: ledger
        )
        filters = ShardedCache(
            limit: limit / 8,
            shardCount: shardCount,
            metrics: CacheMetrics(cache: "filters"),
            in: ledger
        )
    }

    subscript(key: Key) -> OpenPage? { cache[key] }

    func insert(_ page: OpenPage, for key: Key) {
        cache.insert(page, size: page.size, for: key, of: key.tenant)
        guard filters[key] == nil, let filter = LabelPageFilter(page) else { return }
        filters.insert(filter, size: filter.size, for: key, of: key.tenant)
    }

    /// The filter that tells which labels a page may contain; nil if no filter is cached for the page.
    func filter(of key: Key) -> LabelPageFilter? { filters[key] }

    /// Bytes of the pages in the cache.
    var size: Int { cache.size }
}
