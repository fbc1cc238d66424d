internal import MetricsModel

/// Accumulates the floats of each group at each step, in flat arrays.
///
/// A slot holds the state of one group at one step. The inner loop runs over all steps of one element, so that it needs
/// no branches. Each slot accumulates values in the order in which the elements are added.
protocol GroupFold: Sendable {
    /// The size of one slot in bytes.
    static var slotSize: Int { get }

    init()

    /// Removes all slots, and may keep their memory.
    mutating func removeAll()

    /// Appends empty slots.
    mutating func grow(by slots: Int)

    /// Adds the floats of one element to the slots that begin at `slot`.
    ///
    /// Absent values change nothing.
    mutating func fold(_ values: UnsafeBufferPointer<Double>, at slot: Int)

    /// Merges `count` slots of `other`, beginning at `otherSlot`, into the slots of this fold that begin at `slot`.
    mutating func merge(_ other: Self, from otherSlot: Int, count: Int, at slot: Int)

    /// The result of a slot; absent if it has no float.
    func result(_ slot: Int) -> Double

    func write(to writer: inout PartWriter)

    /// Replaces all slots by those that another querier has written.
    mutating func read(slots count: Int, from reader: inout PartReader) throws(PartError)
}

extension GroupFold {
    mutating func removeAll() { self = Self() }
}

/// `sum`, with compensation of rounding errors.
struct SumFold: GroupFold {
    static var slotSize: Int { 20 }

    private var sums: [Double] = []
    private var compensations: [Double] = []
    private var counts: [Int32] = []

    mutating func removeAll() {
        sums.removeAll(keepingCapacity: true)
        compensations.removeAll(keepingCapacity: true)
        counts.removeAll(keepingCapacity: true)
    }

    mutating func grow(by slots: Int) {
        // A new sum starts at -0, because adding -0 leaves every number unchanged, including -0.
        sums.append(contentsOf: repeatElement(-0.0, count: slots))
        compensations.append(contentsOf: repeatElement(0, count: slots))
        counts.append(contentsOf: repeatElement(0, count: slots))
    }

    /// Adds the floats of one element, at about 1 ns per value.
    mutating func fold(_ values: UnsafeBufferPointer<Double>, at slot: Int) {
        sums.withUnsafeMutableBufferPointer { sums in
            compensations.withUnsafeMutableBufferPointer { compensations in
                counts.withUnsafeMutableBufferPointer { counts in
                    guard slot + values.count <= sums.count, let base = values.baseAddress,
                        let sum = sums.baseAddress, let compensation = compensations.baseAddress,
                        let count = counts.baseAddress
                    else { return }
                    for index in 0..<values.count {
                        let value = base[index]
                        let isPresent = value.bitPattern != StaleMarker.bits
                        let added = isPresent ? value : -0.0
                        count[slot + index] &+= isPresent ? 1 : 0
                        let old = sum[slot + index]
                        let total = old + added
                        let isLarger = old.magnitude >= added.magnitude
                        let high = isLarger ? old : added
                        let low = isLarger ? added : old
                        let error = (high - total) + low
                        let isInfinite = total.magnitude == .infinity
                        compensation[slot + index] =
                            isInfinite ? 0 : compensation[slot + index] + error
                        sum[slot + index] = total
                    }
                }
            }
        }
    }

    mutating func merge(_ other: SumFold, from otherSlot: Int, count: Int, at slot: Int) {
        let range = otherSlot..<otherSlot + count
        other.sums.withUnsafeBufferPointer { added in
            other.compensations.withUnsafeBufferPointer { errors in
                // Empty slots of `other` hold -0, so adding them changes nothing.
                add(
                    UnsafeBufferPointer(rebasing: added[range]),
                    UnsafeBufferPointer(rebasing: errors[range]),
                    at: slot
                )
            }
        }
        other.counts.withUnsafeBufferPointer { added in
            counts.withUnsafeMutableBufferPointer { counts in
                let added = UnsafeBufferPointer(rebasing: added[range])
                let counts = UnsafeMutableBufferPointer(rebasing: counts[slot..<slot + count])
                for index in 0..<count { counts[index] &+= added[index] }
            }
        }
    }

    /// Adds other sums, with their Kahan compensation terms, to the slots.
    private mutating func add(
        _ values: UnsafeBufferPointer<Double>,
        _ errors: UnsafeBufferPointer<Double>,
        at slot: Int
    ) {
        sums.withUnsafeMutableBufferPointer { sums in
            compensations.withUnsafeMutableBufferPointer { compensations in
                let range = slot..<slot + values.count
                let sums = UnsafeMutableBufferPointer(rebasing: sums[range])
                let compensations = UnsafeMutableBufferPointer(rebasing: compensations[range])
                for index in 0..<values.count {
                    let old = sums[index]
                    let added = values[index]
                    let total = old + added
                    let isLarger = old.magnitude >= added.magnitude
                    let high = isLarger ? old : added
                    let low = isLarger ? added : old
                    let isInfinite = total.magnitude == .infinity
                    let compensation = compensations[index] + ((high - total) + low)
                    compensations[index] = isInfinite ? 0 : compensation + errors[index]
                    sums[index] = total
                }
            }
        }
    }

    private func state(_ slot: Int) -> KahanSum {
        KahanSum(sums[slot], compensation: compensations[slot])
    }

    func result(_ slot: Int) -> Double { counts[slot] > 0 ? state(slot).total : .absent }

    func write(to writer: inout PartWriter) {
        writer.numbers(sums)
        writer.numbers(compensations)
        writer.numbers(counts)
    }

    mutating func read(slots count: Int, from reader: inout PartReader) throws(PartError) {
        sums = try reader.numbers(count: count)
        compensations = try reader.numbers(count: count)
        counts = try reader.numbers(count: count)
    }
}

/// Accumulates the floats of each group for `min` or `max`.
///
/// The result is NaN only if all floats are NaN.
struct ExtremeFold<Order: ExtremeOrder>: GroupFold {
    static var slotSize: Int { 8 }

    private var best: [Double] = []

    init() {}

    mutating func grow(by slots: Int) {
        best.append(contentsOf: repeatElement(.absent, count: slots))
    }

    mutating func fold(_ values: UnsafeBufferPointer<Double>, at slot: Int) {
        best.withUnsafeMutableBufferPointer { best in
            for (index, value) in values.enumerated() where !value.isAbsent {
                // An empty slot holds the marker for absent values. The marker is a NaN, so the test `old.isNaN` lets
                // the first value replace it.
                let old = best[slot + index]
                if Order.beats(value, old) || old.isNaN { best[slot + index] = value }
            }
        }
    }

    mutating func merge(_ other: Self, from otherSlot: Int, count: Int, at slot: Int) {
        other.best.withUnsafeBufferPointer { values in
            fold(UnsafeBufferPointer(rebasing: values[otherSlot..<otherSlot + count]), at: slot)
        }
    }

    func result(_ slot: Int) -> Double { best[slot] }

    func write(to writer: inout PartWriter) {
        writer.numbers(best)
    }

    mutating func read(slots count: Int, from reader: inout PartReader) throws(PartError) {
        best = try reader.numbers(count: count)
    }
}

/// Decides which of two floats is the minimum or maximum.
protocol ExtremeOrder: Sendable {
    static func beats(_ challenger: Double, _ best: Double) -> Bool
}

enum Smaller: ExtremeOrder {
    static func beats(_ challenger: Double, _ best: Double) -> Bool { challenger < best }
}

enum Larger: ExtremeOrder {
    static func beats(_ challenger: Double, _ best: Double) -> Bool { challenger > best }
}

/// Counts the floats of each group, for `count`.
struct CountFold: GroupFold {
    static var slotSize: Int { 4 }

    private var counts: [Int32] = []

    mutating func grow(by slots: Int) { counts.append(contentsOf: repeatElement(0, count: slots)) }

    mutating func fold(_ values: UnsafeBufferPointer<Double>, at slot: Int) {
        counts.withUnsafeMutableBufferPointer { counts in
            for index in 0..<values.count {
                counts[slot + index] &+= values[index].isAbsent ? 0 : 1
            }
        }
    }

    mutating func merge(_ other: CountFold, from otherSlot: Int, count: Int, at slot: Int) {
        for index in 0..<count { counts[slot + index] += other.counts[otherSlot + index] }
    }

    func result(_ slot: Int) -> Double { counts[slot] > 0 ? Double(counts[slot]) : .absent }

    func write(to writer: inout PartWriter) {
        writer.numbers(counts)
    }

    mutating func read(slots count: Int, from reader: inout PartReader) throws(PartError) {
        counts = try reader.numbers(count: count)
    }
}

/// Accumulates the floats of each group for `avg`.
///
/// ``MeanAccumulator`` handles the rare case in which the sum overflows.
struct AverageFold: GroupFold {
    static var slotSize: Int { MemoryLayout<MeanAccumulator>.stride }

    private var means: [MeanAccumulator] = []

    mutating func grow(by slots: Int) {
        means.append(contentsOf: repeatElement(MeanAccumulator(), count: slots))
    }

    mutating func fold(_ values: UnsafeBufferPointer<Double>, at slot: Int) {
        means.withUnsafeMutableBufferPointer { means in
            for (index, value) in values.enumerated() where !value.isAbsent {
                means[slot + index].add(value)
            }
        }
    }

    mutating func merge(_ other: AverageFold, from otherSlot: Int, count: Int, at slot: Int) {
        for index in 0..<count { means[slot + index].merge(other.means[otherSlot + index]) }
    }

    func result(_ slot: Int) -> Double { means[slot].isEmpty ? .absent : means[slot].mean }

    func write(to writer: inout PartWriter) { writer.value(means) }

    mutating func read(slots count: Int, from reader: inout PartReader) throws(PartError) {
        means = try reader.value()
        guard means.count == count else { throw .invalid("count") }
    }
}

/// `stdvar` and, with a square root, `stddev`: Welford's method.
///
/// NaN if any float is NaN or infinite.
struct VarianceFold: GroupFold {
    static var slotSize: Int { 24 }

    private var counts: [Double] = []
    private var means: [Double] = []
    private var squares: [Double] = []

    mutating func grow(by slots: Int) {
        counts.append(contentsOf: repeatElement(0, count: slots))
        means.append(contentsOf: repeatElement(0, count: slots))
        squares.append(contentsOf: repeatElement(0, count: slots))
    }

    mutating func fold(_ values: UnsafeBufferPointer<Double>, at slot: Int) {
        for (index, value) in values.enumerated() where !value.isAbsent {
            let place = slot + index
            counts[place] += 1
            if counts[place] == 1 {
                means[place] = value
                squares[place] = value.isFinite ? 0 : .nan
            } else {
                let delta = value - means[place]
                means[place] += delta / counts[place]
                squares[place] += delta * (value - means[place])
            }
        }
    }

    /// Merges the variance state of `count` slots of `other` into this fold (Chan, Golub, LeVeque: Updating formulae,
    /// 1979).
    mutating func merge(_ other: VarianceFold, from otherSlot: Int, count: Int, at slot: Int) {
        for index in 0..<count where other.counts[otherSlot + index] > 0 {
            let place = slot + index
            let more = other.counts[otherSlot + index]
            let total = counts[place] + more
            let delta = other.means[otherSlot + index] - means[place]
            if counts[place] == 0 {
                means[place] = other.means[otherSlot + index]
                squares[place] = other.squares[otherSlot + index]
            } else {
                squares[place] +=
                    other.squares[otherSlot + index] + delta * delta * counts[place] * more / total
                means[place] += delta * more / total
            }
            counts[place] = total
        }
    }

    func result(_ slot: Int) -> Double {
        counts[slot] > 0 ? squares[slot] / counts[slot] : .absent
    }

    func write(to writer: inout PartWriter) {
        writer.numbers(counts)
        writer.numbers(means)
        writer.numbers(squares)
    }

    mutating func read(slots count: Int, from reader: inout PartReader) throws(PartError) {
        counts = try reader.numbers(count: count)
        means = try reader.numbers(count: count)
        squares = try reader.numbers(count: count)
    }
}
