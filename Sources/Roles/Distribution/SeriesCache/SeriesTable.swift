internal import MetricsModel

/// A map keyed by 64 bits of a fingerprint, with its entries in insertion order and a hash index over them.
///
/// Clients repeat their series in the same order. So most series are found right after the previous match, without a
/// CPU cache miss.
struct SeriesTable<Value: RememberedValue> {
    private var entries: [(key: UInt64, value: Value)] = []
    /// The hash index, which uses open addressing and is at most three quarters full; 0 is a free slot.
    ///
    /// In a used slot, the bits of ``mask`` hold the entry's index plus one, and the other bits hold a tag taken from
    /// the entry's key.
    private var slots = [UInt32](repeating: 0, count: 64)
    private let secret = HashSecret()

    /// The number of series that are looked up in the index together, so that their memory accesses overlap.
    private static var batchCount: Int { 32 }

    var count: Int { entries.count }

    func find(_ key: UInt64) -> Value { number(of: key).map { entries[$0].value } ?? .nothing }

    /// Appends the value of each series to `values`, or `Value.nothing` if the series is not in the table.
    func find(_ fingerprints: [Fingerprint], salt: UInt64, into values: inout [Value]) {
        values.append(addingCapacity: fingerprints.count) { values in
            var next = entries.count
            var prefetched = 0
            for index in fingerprints.indices {
                let key = fingerprints[index].low ^ salt
                if next >= entries.count || entries[next].key != key {
                    if index >= prefetched {
                        prefetched = min(index + Self.batchCount, fingerprints.count)
                        prefetch(fingerprints[index..<prefetched], salt: salt)
                    }
                    next = number(of: key) ?? entries.count
                }
                values.append(next < entries.count ? entries[next].value : .nothing)
                next += 1
            }
        }
    }

    mutating func insert(_ key: UInt64, _ value: Value) {
        if let number = number(of: key) { return entries[number].value.add(value) }
        if 4 * (count + 1) > 3 * slots.count { grow() }
        entries.append((key, value))
        addSlot(for: count - 1)
    }

    private var mask: Int { slots.count &- 1 }

    private func home(of key: UInt64) -> Int { secret.mixed(key) & mask }

    private func tag(of key: UInt64) -> Int { Int(key & 0xffff_ffff) & ~mask }

    private func number(of key: UInt64) -> Int? {
        candidate(for: key) { entries[$0].key == key }
    }

    /// The index of the first entry whose slot tag matches `key` and for which `passes` returns true.
    @inline(__always)
    private func candidate(for key: UInt64, where passes: (Int) -> Bool) -> Int? {
        var place = home(of: key)
        while slots[place] != 0 {
            let slot = Int(slots[place])
            let number = (slot & mask) - 1
            if slot & ~mask == tag(of: key), passes(number) { return number }
            place = (place + 1) & mask
        }
        return nil
    }

    private func prefetch(_ fingerprints: ArraySlice<Fingerprint>, salt: UInt64) {
        for fingerprint in fingerprints { slots.prefetch(home(of: fingerprint.low ^ salt)) }
        for fingerprint in fingerprints {
            let number = candidate(for: fingerprint.low ^ salt) { _ in true }
            if let number { entries.prefetch(number) }
        }
    }

    private mutating func addSlot(for number: Int) {
        let key = entries[number].key
        var place = home(of: key)
        while slots[place] != 0 { place = (place + 1) & mask }
        slots[place] = UInt32(tag(of: key) | (number + 1))
    }

    private mutating func grow() {
        slots = [UInt32](repeating: 0, count: 2 * slots.count)
        entries.reserveCapacity(slots.count / 4 * 3)
        for number in entries.indices {
            slots.prefetch(home(of: entries[min(number + Self.batchCount, count - 1)].key))
            addSlot(for: number)
        }
    }
}
