/// One shard of a ``ShardedCache``; decides which values are evicted.
struct CacheShard<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private struct Entry {
        var value: Value
        var size: Int
        /// The number of cache hits, capped at 3.
        ///
        /// An entry with hits is not evicted; it is queued again with a lower count.
        var useCount: UInt8 = 0
        /// Whether the key is in `probation`, the small queue of S3-FIFO.
        var isOnProbation: Bool
    }

    /// The total size in bytes of all values.
    private(set) var size = 0
    private let limit: Int
    private var entries: [Key: Entry] = [:]
    private var probation = KeyQueue<Key>()
    /// The total size in bytes of the values in `probation`, the small queue of S3-FIFO.
    private var probationSize = 0
    private var main = KeyQueue<Key>()
    /// The ghost queue of S3-FIFO: the hashes of keys that were recently evicted from the small queue without a hit.
    ///
    /// It never holds more hashes than the shard has entries.
    private var ghosts = KeyQueue<Int>()
    private var isGhost: Set<Int> = []

    init(limit: Int) { self.limit = limit }

    mutating func use(_ key: Key) -> Value? {
        guard let index = entries.index(forKey: key) else { return nil }
        entries.values[index].useCount = min(3, entries.values[index].useCount + 1)
        return entries.values[index].value
    }

    /// - Parameter note: Called with each value that is added or removed, and the number of bytes by which this changes
    ///   ``size``.
    /// - Returns: The number of values that were evicted.
    mutating func insert(
        _ value: Value,
        size: Int,
        for key: Key,
        note: (Value, Int) -> Void = { _, _ in }
    ) -> Int {
        guard size <= limit else { return 0 }
        var evicted = 0
        // Evict entries until the new value fits. This may also evict the old value of the same key.
        while self.size - (entries[key]?.size ?? 0) + size > limit {
            guard let entry = removeOne() else { continue }
            evicted += 1
            note(entry.value, -entry.size)
        }
        note(value, size)
        if let old = entries[key] {
            note(old.value, -old.size)
            entries[key]?.value = value
            entries[key]?.size = size
            self.size += size - old.size
            if old.isOnProbation { probationSize += size - old.size }
            return evicted
        }
        let isOnProbation = isGhost.remove(key.hashValue) == nil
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

    /// Evicts and returns the oldest entry of the small or the main queue.
    ///
    /// If that entry has had hits, it is moved to the end of `main` instead, and the result is nil.
    private mutating func removeOne() -> Entry? {
        if probationSize > limit / 10 || main.isEmpty {
            guard let key = probation.next(), let entry = entries[key] else {
                preconditionFailure("\(size) bytes in the cache, and no entry")
            }
            probationSize -= entry.size
            guard entry.useCount > 0 else {
                remove(key, entry)
                remember(key)
                return entry
            }
            entries[key]?.useCount = 0
            entries[key]?.isOnProbation = false
            main.append(key)
            return nil
        }
        guard let key = main.next(), let entry = entries[key] else {
            preconditionFailure("the main queue of the cache names an entry that is not there")
        }
        guard entry.useCount > 0 else {
            remove(key, entry)
            return entry
        }
        entries[key]?.useCount -= 1
        main.append(key)
        return nil
    }

    private mutating func remove(_ key: Key, _ entry: Entry) {
        size -= entry.size
        entries[key] = nil
    }

    private mutating func remember(_ key: Key) {
        ghosts.append(key.hashValue)
        isGhost.insert(key.hashValue)
        while ghosts.count > entries.count, let old = ghosts.next() { isGhost.remove(old) }
    }
}

/// Keys in the order in which they were added.
struct KeyQueue<Key: Sendable>: Sendable {
    private var keys: [Key?] = []
    /// The index of the oldest key in `keys`; the elements before it are nil, because their keys have been removed.
    private var first = 0

    var count: Int { keys.count - first }
    var isEmpty: Bool { first == keys.count }

    mutating func append(_ key: Key) { keys.append(key) }

    /// Removes the oldest key.
    mutating func next() -> Key? {
        guard first < keys.count else { return nil }
        let key = keys[first].take()
        first += 1
        if first > 64, first * 2 > keys.count {
            keys.removeFirst(first)
            first = 0
        }
        return key
    }
}
