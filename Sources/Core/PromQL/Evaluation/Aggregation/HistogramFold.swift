internal import MetricsModel

/// How an aggregation treats histograms.
enum HistogramUse: Sendable {
    case sum
    case average
    case count
    /// Ignores them and adds an annotation.
    case ignore
}

/// Accumulates the histograms of each group at each step.
struct HistogramFold: Sendable {
    /// The state of one slot.
    private struct Slot: Sendable {
        var count: Int32 = 0
        var sum: HistogramSum?
        var mean: HistogramMean?
        /// Whether the slot has received both kinds of histograms: with exponential buckets and with custom buckets.
        var isMixed = false

        /// The approximate size in bytes, including the Kahan compensation of each bucket and the final result.
        var size: Int {
            2 * MemoryLayout<Slot>.stride + 28
                * ((sum?.bucketCount ?? 0) + (mean?.bucketCount ?? 0))
        }
    }

    private var slots: [Int: Slot] = [:]
    /// The approximate number of bytes of all slots.
    private(set) var size = 0

    mutating func add(_ histogram: Histogram, at slot: Int, _ use: HistogramUse) {
        guard use != .ignore else { return }
        var state = take(slot) ?? Slot()
        state.count += 1
        do throws(IncompatibleHistograms) {
            if use == .sum {
                if state.sum == nil {
                    state.sum = HistogramSum(histogram)
                } else {
                    try state.sum?.add(histogram)
                }
            } else if use == .average {
                if state.mean == nil {
                    state.mean = HistogramMean(histogram)
                } else {
                    try state.mean?.add(histogram)
                }
            }
        } catch {
            state.isMixed = true
        }
        set(slot, to: state)
    }

    mutating func merge(_ other: HistogramFold, from otherSlot: Int, count: Int, at slot: Int) {
        guard !other.slots.isEmpty else { return }
        for index in 0..<count {
            guard let added = other.slots[otherSlot + index] else { continue }
            guard var state = take(slot + index) else {
                set(slot + index, to: added)
                continue
            }
            state.count += added.count
            do throws(IncompatibleHistograms) {
                if let sum = added.sum { try state.sum?.merge(sum) }
                if let mean = added.mean { try state.mean?.merge(mean) }
                state.isMixed = state.isMixed || added.isMixed
            } catch {
                state.isMixed = true
            }
            set(slot + index, to: state)
        }
    }

    private mutating func take(_ slot: Int) -> Slot? {
        let state = slots.removeValue(forKey: slot)
        size -= state?.size ?? 0
        return state
    }

    private mutating func set(_ slot: Int, to state: Slot) {
        slots[slot] = state
        size += state.size
    }

    /// The result of a slot, either from its floats or from its histograms.
    ///
    /// - Parameters:
    ///   - float: The result of its floats; absent if there are none.
    ///   - disputes: Gets an entry for a slot whose annotations depend on the label order of the group's elements;
    ///     see ``GroupDispute``.
    ///   - place: The position in the query that annotations point to.
    func result(
        _ slot: Int,
        _ float: Double,
        _ use: HistogramUse,
        _ annotations: inout Annotations,
        _ disputes: inout [Int: GroupDispute],
        at place: SourceRange
    ) -> SampleValue? {
        guard let state = slots[slot] else { return float.isAbsent ? nil : .float(float) }
        if use == .count { return .float((float.isAbsent ? 0 : float) + Double(state.count)) }
        let notes = state.sum?.notes ?? state.mean?.notes ?? []
        if state.isMixed || (!float.isAbsent && notes.contains(.boundsReconciledInAggregation)) {
            disputes[slot] = GroupDispute()
            return nil
        }
        guard float.isAbsent else {
            annotations.add(Annotation(.mixedKindsInAggregation), at: place)
            return nil
        }
        annotations.add(notes, at: place)
        return (state.sum?.total ?? state.mean?.mean).map { .histogram($0) }
    }
}

extension HistogramFold: PartCodable {
    func write(to writer: inout PartWriter) {
        let slots = slots.sorted { $0.key < $1.key }
        writer.numbers(slots.map(\.key))
        for (_, slot) in slots {
            writer.number(slot.count)
            writer.value(slot.sum)
            writer.value(slot.mean)
            writer.value(slot.isMixed)
        }
    }

    init(from reader: inout PartReader) throws(PartError) {
        for number in try reader.numbers() as [Int] {
            let state = Slot(
                count: try reader.number(),
                sum: try reader.value(),
                mean: try reader.value(),
                isMixed: try reader.value()
            )
            set(number, to: state)
        }
    }
}
