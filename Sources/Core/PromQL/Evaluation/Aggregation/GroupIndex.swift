internal import CHashing
internal import MetricsModel

/// Assigns consecutive numbers to label sets in the order in which they first appear.
///
/// All keys are in a single array, so a new key needs no allocation of its own.
struct GroupIndex: Sendable {
    /// The canonical keys of all label sets.
    private var bytes: [UInt8] = []
    /// The end of each key in ``bytes``.
    private var ends: [Int] = []
    private var slots = HashSlots()

    var count: Int { ends.count }

    /// The total size of all keys in bytes.
    var keySize: Int { bytes.count }

    func labels(_ group: Int) -> Labels { Labels(unchecked: Array(bytes[range(group)])) }

    /// Calls the body with the key of a group.
    func withKey<Result>(
        _ group: Int,
        _ body: (UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result {
        let range = range(group)
        return bytes.withUnsafeBufferPointer { body(UnsafeBufferPointer(rebasing: $0[range])) }
    }

    /// Returns the group number of a key; a new key gets the next number.
    ///
    /// Takes about 30 ns for a short key that is known.
    mutating func group(_ key: UnsafeBufferPointer<UInt8>) -> Int {
        let hash = HashSlots.hash(key)
        let found = slots.number(hash: hash) { number in
            withKey(number) { compareBytes($0, key) == 0 }
        }
        if let found { return found }
        bytes.append(contentsOf: key)
        ends.append(bytes.count)
        return slots.insert(hash: hash)
    }

    mutating func group(_ key: [UInt8]) -> Int { key.withUnsafeBufferPointer { group($0) } }

    /// The group of each element, according to the labels that a projection keeps.
    ///
    /// - Parameter budget: The budget that is charged for each new key, and for one copy of it as labels.
    mutating func groups(
        of columns: [SeriesColumn],
        _ projection: LabelProjection,
        _ control: EvaluationControl,
        _ budget: SampleBudget
    ) throws(EvaluationError) -> [Int] {
        var (key, charged) = ([UInt8](), keySize)
        return try control.compactMap(columns) { column throws(EvaluationError) in
            projection.project(column.labels, replacing: &key)
            if keySize + key.count > charged {
                let more = max(key.count, charged / 8)
                try budget.charge(0, extraSize: 2 * more)
                charged += more
            }
            return group(key)
        }
    }

    /// Removes all keys but keeps the memory.
    mutating func removeAll() {
        bytes.removeAll(keepingCapacity: true)
        ends.removeAll(keepingCapacity: true)
        slots.removeAll()
    }

    private func range(_ group: Int) -> Range<Int> {
        (group == 0 ? 0 : ends[group - 1])..<ends[group]
    }
}

/// A hash table that assigns consecutive numbers to objects in the order in which they first appear.
///
/// The objects themselves are stored elsewhere.
struct HashSlots: Sendable {
    private var hashes: [UInt64] = []
    /// A hash table with linear probing; each slot holds the number of an object, or -1 if it is free.
    private var slots: [Int32] = []

    static func hash(_ key: UnsafeBufferPointer<UInt8>) -> UInt64 {
        engram_xxh3_64(key.baseAddress, key.count)
    }

    /// The number that was assigned to an object; nil if the object has not been inserted.
    ///
    /// - Parameter isEqual: Returns whether the wanted object equals the object with the given number; called only if
    ///   their hashes are equal.
    @inline(__always)
    func number(hash: UInt64, _ isEqual: (Int) -> Bool) -> Int? {
        guard !slots.isEmpty else { return nil }
        var place = Int(truncatingIfNeeded: hash) & (slots.count - 1)
        while slots[place] >= 0 {
            let number = Int(slots[place])
            if hashes[number] == hash, isEqual(number) { return number }
            place = (place + 1) & (slots.count - 1)
        }
        return nil
    }

    /// Adds a new object, which gets the next number.
    mutating func insert(hash: UInt64) -> Int {
        hashes.append(hash)
        if hashes.count * 4 > slots.count * 3 {
            grow()
        } else {
            place(hashes.count - 1)
        }
        return hashes.count - 1
    }

    private mutating func place(_ number: Int) {
        var place = Int(truncatingIfNeeded: hashes[number]) & (slots.count - 1)
        while slots[place] >= 0 { place = (place + 1) & (slots.count - 1) }
        slots[place] = Int32(number)
    }

    mutating func removeAll() {
        hashes.removeAll(keepingCapacity: true)
        for place in slots.indices { slots[place] = -1 }
    }

    private mutating func grow() {
        slots = [Int32](repeating: -1, count: max(16, slots.count * 2))
        for number in hashes.indices { place(number) }
    }
}
