internal import CoreMetrics
package import MetricsModel
internal import Synchronization
package import Telemetry

/// A cache in memory with a limit in bytes; each entry is charged to its tenant in the ``MemoryLedger``.
///
/// It follows the S3-FIFO rule (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023). New values
/// enter a small queue, which shrinks to a tenth of the limit when room is needed. Values that get a cache hit while in
/// the small queue move to the main queue. The main queue evicts its oldest value that has had no recent hit. So a
/// large query that reads each page once does not evict the pages that other queries use. A key that is inserted again
/// soon after its eviction from the small queue enters the main queue at once.
///
/// Entries are spread over shards with a lock each, so queries rarely wait for each other.
package final class ShardedCache<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private typealias Owned = (value: Value, tenant: TenantID)

    private final class LockedShard: Sendable {
        let shard: Mutex<CacheShard<Key, Owned>>

        init(limit: Int) { shard = Mutex(CacheShard(limit: limit)) }
    }

    private let shards: [LockedShard]
    private let ledger: MemoryLedger?
    private let metrics: CacheMetrics?

    /// - Parameters:
    ///   - limit: The maximum size in bytes of all values together; 0 disables the cache.
    ///   - shardCount: The number of shards; each may hold an equal part of `limit`.
    package init(
        limit: Int,
        shardCount: Int = 1,
        metrics: CacheMetrics? = nil,
        in ledger: MemoryLedger?
    ) {
        precondition(limit >= 0 && shardCount > 0, "\(limit) bytes in \(shardCount) shards")
        shards = (0..<shardCount).map { _ in LockedShard(limit: limit / shardCount) }
        self.ledger = ledger
        self.metrics = metrics
    }

    /// Returns the value for a key and counts a cache hit for it; nil if the key is not in the cache.
    package subscript(key: Key) -> Value? {
        let value = shard(key).shard.withLock { $0.use(key)?.value }
        if value == nil { metrics?.misses.increment() } else { metrics?.hits.increment() }
        return value
    }

    /// Adds a value, or replaces the key's existing value; does nothing if the value exceeds the size limit of a shard.
    ///
    /// - Parameter size: The size of the value and its key in bytes.
    package func insert(_ value: Value, size: Int, for key: Key, of tenant: TenantID) {
        let evicted = shard(key).shard.withLock { shard in
            shard.insert((value, tenant), size: size, for: key) { owned, change in
                ledger?.add(change, of: owned.tenant, for: .caches)
            }
        }
        if evicted > 0 { metrics?.evictions.increment(by: evicted) }
        metrics?.size.record(self.size)
    }

    /// Bytes of the values in the cache.
    package var size: Int { shards.reduce(0) { $0 + $1.shard.withLock { $0.size } } }

    private func shard(_ key: Key) -> LockedShard {
        shards[Int(UInt(bitPattern: key.hashValue) % UInt(shards.count))]
    }
}
