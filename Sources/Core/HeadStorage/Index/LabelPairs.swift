/// Assigns numbers to label names and label pairs, and holds the postings of each pair.
struct LabelPairs: ~Copyable {
    /// A label name.
    struct Name {
        let symbol: UInt32
        /// Numbers of the pairs with this name, in the order in which they were added.
        var pairs: [UInt32] = []
    }

    /// A label name with a value.
    struct Pair {
        /// Number of the name.
        let name: UInt32
        /// The number of the label value in the ``SymbolTable``.
        let value: UInt32
        /// The pair's position among the pairs with the same label name.
        ///
        /// Each series stores this small number in place of the label value.
        let place: UInt32
        var postings = PostingList()
    }

    private(set) var names: [Name] = []
    private(set) var pairs: [Pair] = []
    private(set) var arena = CellArena()
    /// For each string in the ``SymbolTable``, its index in ``names`` plus one; 0 if the string is not a label name.
    private var nameNumbers: [UInt32] = []
    /// A hash table keyed by name and value; each slot holds a pair number plus one, or 0 if it is free.
    private var slots: [UInt32] = []

    init() {}

    /// Approximate number of bytes allocated.
    var size: Int {
        names.capacity * MemoryLayout<Name>.stride + pairs.capacity * MemoryLayout<Pair>.stride
            + pairs.count * 6 + arena.size + (nameNumbers.capacity + slots.capacity) * 4
    }

    /// The number of a name; nil if no series has or had it.
    func name(symbol: UInt32) -> UInt32? {
        guard Int(symbol) < nameNumbers.count, nameNumbers[Int(symbol)] > 0 else { return nil }
        return nameNumbers[Int(symbol)] - 1
    }

    /// The number of the label pair with this name number and value symbol; nil if no series has or had the pair.
    func pair(name: UInt32, value: UInt32) -> UInt32? {
        guard !slots.isEmpty else { return nil }
        let entry = slots[slot(name, value)]
        return entry == 0 ? nil : entry - 1
    }

    /// The number of a name; a new name gets the next number.
    mutating func internName(symbol: UInt32) -> UInt32 {
        if let known = name(symbol: symbol) { return known }
        while nameNumbers.count <= Int(symbol) { nameNumbers.append(0) }
        names.append(Name(symbol: symbol))
        nameNumbers[Int(symbol)] = UInt32(names.count)
        return UInt32(names.count - 1)
    }

    /// The number of a pair; a new pair gets the next number.
    mutating func internPair(name: UInt32, value: UInt32) -> UInt32 {
        if (pairs.count + 1) * 4 > slots.count * 3 { growSlots() }
        let index = slot(name, value)
        if slots[index] > 0 { return slots[index] - 1 }
        let number = UInt32(pairs.count)
        pairs.append(
            Pair(name: name, value: value, place: UInt32(names[Int(name)].pairs.count))
        )
        names[Int(name)].pairs.append(number)
        slots[index] = number + 1
        return number
    }

    /// Adds the serial of a series to the postings of a label pair.
    ///
    /// The serial must be higher than all earlier ones.
    mutating func post(_ serial: UInt32, to pair: UInt32) {
        pairs[Int(pair)].postings.append(serial, in: &arena)
    }

    /// Calls the body with the serial of each series that has a pair, ascending, until it returns false.
    ///
    /// The serials may include removed series.
    ///
    /// - Returns: Whether the body stopped the walk.
    @inline(__always)
    @discardableResult
    func visitSerials(with pair: UInt32, _ body: (UInt32) -> Bool) -> Bool {
        pairs[Int(pair)].postings.visit(in: arena, body)
    }

    /// The highest serial of a series that has or had a label pair.
    ///
    /// It is nil if the index was restored from a copy and no series has had the pair since then.
    func latestSerial(with pair: UInt32) -> UInt32? {
        let postings = pairs[Int(pair)].postings
        return postings.count > 0 ? postings.last : nil
    }

    /// How many series have or had a pair.
    func serialCount(with pair: UInt32) -> Int { Int(pairs[Int(pair)].postings.count) }

    /// The slot that holds a pair, or the free slot for it.
    private func slot(_ name: UInt32, _ value: UInt32) -> Int {
        let mask = slots.count - 1
        let mixed = (UInt64(name) << 32 | UInt64(value)) &* 0x9e37_79b9_7f4a_7c15
        var index = Int(truncatingIfNeeded: mixed >> 32) & mask
        while slots[index] != 0 {
            let pair = pairs[Int(slots[index]) - 1]
            if pair.name == name, pair.value == value { break }
            index = (index + 1) & mask
        }
        return index
    }

    private mutating func growSlots() {
        slots = [UInt32](repeating: 0, count: max(slots.count * 2, 16))
        for (number, pair) in pairs.enumerated() {
            slots[slot(pair.name, pair.value)] = UInt32(number) + 1
        }
    }
}
