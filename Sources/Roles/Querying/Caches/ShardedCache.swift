internal import CoreMetrics
internal import Synchronization
internal import Telemetry

/// A cache in memory with a limit in bytes.
///
/// It follows the S3-FIFO rule (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023). New
/// values enter a small queue, which shrinks to a tenth of the limit when room is needed. Values that are used there
/// move to the main queue. That queue evicts the oldest value that was not used since. So a large query that reads
/// each page once does not evict what others use. A key that returns soon after it left the small queue enters the
/// main queue at once.
///
/// Entries are spread over shards with a lock each, so queries rarely wait for each other.
final class ShardedCache<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private let shards: [LockedShard]
    private let metrics: CacheMetrics

    private final class LockedShard: Sendable {
        let shard: Mutex<CacheShard<Key, Value>>

        init(limit: Int) { shard = Mutex(CacheShard(limit: limit)) }
    }

    /// - Parameters:
    ///   - limit: Most bytes of all values together; 0 disables the cache.
    ///   - shardCount: Each shard may hold an equal part.
    init(limit: Int, shardCount: Int, metrics: CacheMetrics) {
        precondition(limit >= 0 && shardCount > 0, "\(limit) bytes in \(shardCount) shards")
        shards = (0..<shardCount).map { _ in LockedShard(limit: limit / shardCount) }
        self.metrics = metrics
    }

    /// The value, which then counts as used; nil if it is not in the cache.
    subscript(key: Key) -> Value? {
        let value = shard(key).shard.withLock { $0.use(key) }
        if value == nil { metrics.misses.increment() } else { metrics.hits.increment() }
        return value
    }

    /// Adds a value, or replaces the one that the key has; does nothing if the value is larger than a shard.
    ///
    /// - Parameter size: The size of the value in bytes.
    func insert(_ value: Value, size: Int, for key: Key) {
        let evicted = shard(key).shard.withLock { $0.insert(value, size: size, for: key) }
        if evicted > 0 { metrics.evictions.increment(by: evicted) }
        metrics.size.record(self.size)
    }

    /// Bytes of the values in the cache.
    var size: Int { shards.reduce(0) { $0 + $1.shard.withLock { $0.size } } }

    private func shard(_ key: Key) -> LockedShard {
        shards[Int(UInt(bitPattern: key.hashValue) % UInt(shards.count))]
    }
}

/// One shard of a ``ShardedCache``; decides which values are evicted.
struct CacheShard<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private struct Entry {
        var value: Value
        var size: Int
        /// Uses since the value was added or last spared, at most 3.
        var useCount: UInt8 = 0
        /// Whether the key is in the small queue.
        var isOnProbation: Bool
    }

    /// Bytes of all values.
    private(set) var size = 0
    private let limit: Int
    private var entries: [Key: Entry] = [:]
    private var probation = KeyQueue<Key>()
    /// Bytes of the values in the small queue.
    private var probationSize = 0
    private var main = KeyQueue<Key>()
    /// Keys that recently left the small queue unused; never more than there are entries.
    private var ghosts = KeyQueue<Key>()
    private var isGhost: Set<Key> = []

    init(limit: Int) { self.limit = limit }

    mutating func use(_ key: Key) -> Value? {
        guard let index = entries.index(forKey: key) else { return nil }
        entries.values[index].useCount = min(3, entries.values[index].useCount + 1)
        return entries.values[index].value
    }

    /// - Returns: The number of values that were evicted.
    mutating func insert(_ value: Value, size: Int, for key: Key) -> Int {
        guard size <= limit else { return 0 }
        var evicted = 0
        // This may also evict the value that would be replaced.
        while self.size - (entries[key]?.size ?? 0) + size > limit {
            evicted += removeOne() ? 1 : 0
        }
        if let old = entries[key] {
            entries[key]?.value = value
            entries[key]?.size = size
            self.size += size - old.size
            if old.isOnProbation { probationSize += size - old.size }
            return evicted
        }
        let isOnProbation = isGhost.remove(key) == nil
        entries[key] = Entry(value: value, size: size, isOnProbation: isOnProbation)
        self.size += size
        if isOnProbation {
            probation.append(key)
            probationSize += size
        } else {
            main.append(key)
        }
        return evicted
    }

    /// Evicts a value, or moves one to another place in the queues and returns false.
    private mutating func removeOne() -> Bool {
        if probationSize > limit / 10 || main.isEmpty {
            guard let key = probation.next(), let entry = entries[key] else {
                preconditionFailure("\(size) bytes in the cache, and no entry")
            }
            probationSize -= entry.size
            guard entry.useCount > 0 else {
                remove(key, entry)
                remember(key)
                return true
            }
            entries[key]?.useCount = 0
            entries[key]?.isOnProbation = false
            main.append(key)
            return false
        }
        guard let key = main.next(), let entry = entries[key] else {
            preconditionFailure("the main queue of the cache names an entry that is not there")
        }
        guard entry.useCount > 0 else {
            remove(key, entry)
            return true
        }
        entries[key]?.useCount -= 1
        main.append(key)
        return false
    }

    private mutating func remove(_ key: Key, _ entry: Entry) {
        size -= entry.size
        entries[key] = nil
    }

    private mutating func remember(_ key: Key) {
        ghosts.append(key)
        isGhost.insert(key)
        while ghosts.count > entries.count, let old = ghosts.next() { isGhost.remove(old) }
    }
}

/// Keys in the order in which they were added.
struct KeyQueue<Key: Sendable>: Sendable {
    private var keys: [Key] = []
    /// The index of the oldest key; earlier ones were removed.
    private var first = 0

    var count: Int { keys.count - first }
    var isEmpty: Bool { first == keys.count }

    mutating func append(_ key: Key) { keys.append(key) }

    /// Removes the oldest key.
    mutating func next() -> Key? {
        guard first < keys.count else { return nil }
        let key = keys[first]
        first += 1
        if first > 64, first * 2 > keys.count {
            keys.removeFirst(first)
            first = 0
        }
        return key
    }
}
