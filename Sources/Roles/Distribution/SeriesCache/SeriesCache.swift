internal import MetricsModel

/// A value that a ``SeriesCache`` holds for a series; ``nothing`` stands for a series that is not cached.
protocol RememberedValue: Equatable, Sendable {
    static var nothing: Self { get }

    /// Merges another value into this one.
    mutating func add(_ other: Self)
}

/// A bounded cache of series, in two generations.
///
/// When the young generation is full, the old generation is dropped and the young one takes its place. A lookup copies
/// an entry from the old generation to the young one, so entries that are in use survive.
struct SeriesCache<Value: RememberedValue> {
    private var young = SeriesTable<Value>()
    private var old = SeriesTable<Value>()
    /// The maximum number of entries in each generation.
    var maximumEntries = Int.max
    /// The number of series that were looked up since the last sweep.
    private var lookupCount = 0

    /// The number of entries in both generations together.
    var count: Int { young.count + old.count }

    /// Replaces the contents of `values` with the cached value of each series.
    ///
    /// - Parameter salt: Entries that were made with another salt are ignored.
    mutating func find(_ fingerprints: [Fingerprint], salt: UInt64, into values: inout [Value]) {
        lookupCount += fingerprints.count
        values.removeAll(keepingCapacity: true)
        young.find(fingerprints, salt: salt, into: &values)
        guard old.count > 0 else { return }
        // Work on a copy of the old generation, because an insert below may drop that generation.
        let old = old
        for (index, value) in values.enumerated() where value == .nothing {
            let key = fingerprints[index].low ^ salt
            let oldValue = old.find(key)
            guard oldValue != .nothing else { continue }
            values[index] = oldValue
            insert(key, oldValue)
        }
    }

    /// Merges a value into the cached value of a series.
    mutating func note(_ fingerprint: Fingerprint, salt: UInt64, _ value: Value) {
        insert(fingerprint.low ^ salt, value)
    }

    /// Empties the cache if it is mostly unused and `needsRoom` is true.
    ///
    /// The cache is mostly unused if the number of lookups since the last sweep is less than half the number of
    /// entries.
    mutating func sweep(needsRoom: Bool) {
        if needsRoom, 2 * lookupCount < count {
            young = SeriesTable()
            old = SeriesTable()
        }
        lookupCount = 0
    }

    private mutating func insert(_ key: UInt64, _ value: Value) {
        if young.count >= maximumEntries {
            old = young
            young = SeriesTable()
        }
        young.insert(key, value)
    }
}
