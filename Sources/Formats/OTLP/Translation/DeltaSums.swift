internal import MetricsModel
internal import PromQL
internal import RemoteWrite

/// Adds up the deltas of one request that have the same series and millisecond.
///
/// They must be added up because a series can store only one sample per timestamp. Such deltas come from scopes or
/// resources whose differences do not appear in the stored labels.
struct DeltaSums: ~Copyable {
    struct Sum {
        var key: Bytes
        /// The timestamps of the sum; its start is the earliest known start of its deltas.
        var timing: SeriesOutput.Timing
        /// The sum of the values; a staleness marker until a delta with a value is added.
        var value = StaleMarker.value
        /// The position in ``DeltaSums/histograms``, if the sum is a histogram.
        var histogram: Int?
        var exemplars: [Exemplar] = []
    }

    private(set) var histograms: [Histogram] = []
    private let limits: WriteRequestLimits
    private var sums: [Sum] = []
    /// The positions of the sums, by series, time and kind.
    private var positions: [Fingerprint: Int] = [:]
    private var lastPosition = 0
    private var keys = TextArena()
    private var keysSize = 0

    private let dropped: LabelNameSet
    private var keptLabels = ByteBuffer()

    init(limits: WriteRequestLimits, droppedLabels: [String]) {
        self.limits = limits
        dropped = LabelNameSet(droppedLabels)
    }

    @inline(never)
    mutating func add(
        _ key: Bytes,
        _ value: Double,
        _ timing: SeriesOutput.Timing,
        budget: inout WorkBudget
    ) throws(Fault) {
        try moveToSum(of: key, timing, isHistogram: false, budget: &budget)
        guard !StaleMarker.isMarker(value) else { return }
        let sum = sums[lastPosition].value
        sums[lastPosition].value = StaleMarker.isMarker(sum) ? value : sum + value
    }

    mutating func add(
        _ key: Bytes,
        _ histogram: Histogram,
        _ timing: SeriesOutput.Timing,
        budget: inout WorkBudget
    ) throws(Fault) {
        try moveToSum(of: key, timing, isHistogram: true, budget: &budget)
        guard let index = sums[lastPosition].histogram else {
            sums[lastPosition].histogram = histograms.count
            histograms.append(histogram)
            return
        }
        guard !histogram.isStaleMarker else { return }
        let sum = histograms[index]
        try budget.spend(WorkBudget.ofBucket * sum.elementCount)
        guard let total = sum.isStaleMarker ? histogram : try? sum.adding(histogram).histogram
        else {
            throw .refused(.deltasIncompatible)
        }
        guard total.elementCount <= Histogram.maximumElementCount else {
            throw .refused(.tooManyBuckets(limit: Histogram.maximumElementCount))
        }
        histograms[index] = total
    }

    /// Attaches an exemplar to the sum that the most recent delta was added to.
    mutating func add(_ exemplar: Exemplar) { sums[lastPosition].exemplars.append(exemplar) }

    /// Removes and returns the sums, sorted by time; their keys and histogram indexes stay valid.
    mutating func takeSums() -> [Sum] {
        var taken: [Sum] = []
        swap(&taken, &sums)
        positions = [:]
        if taken.indices.dropFirst().contains(where: {
            taken[$0 - 1].timing.time > taken[$0].timing.time
        }) {
            taken.sort { $0.timing.time < $1.timing.time }
        }
        return taken
    }

    /// Sets `lastPosition` to the index of the sum that a delta belongs to, and creates that sum if it does not exist.
    private mutating func moveToSum(
        of key: Bytes,
        _ timing: SeriesOutput.Timing,
        isHistogram: Bool,
        budget: inout WorkBudget
    ) throws(Fault) {
        try budget.spend(key.count + 4 * WorkBudget.ofLabel)
        var identity = withoutDroppedLabels(key).fingerprint(seed: isHistogram ? 1 : 0)
        identity.low ^= UInt64(bitPattern: timing.time)
        if let position = positions[identity] {
            lastPosition = position
            let start = sums[position].timing.start
            if timing.start != 0, start == 0 || timing.start < start {
                sums[position].timing.start = timing.start
            }
            return
        }
        guard sums.count < limits.maximumSeries else {
            throw .tooLarge(.tooManySeries(limit: limits.maximumSeries))
        }
        keysSize += key.count
        guard keysSize <= limits.maximumKeyBytes else {
            throw .tooLarge(.keysTooLarge(limit: limits.maximumKeyBytes))
        }
        lastPosition = sums.count
        positions[identity] = lastPosition
        sums.append(Sum(key: keys.keep(key), timing: timing))
    }

    /// The key without the dropped labels; valid until the next call.
    private mutating func withoutDroppedLabels(_ key: Bytes) -> Bytes {
        guard !dropped.isEmpty else { return key }
        keptLabels.removeAll()
        var cursor = LabelCursor(key)
        while let (name, value) = cursor.next() {
            if !dropped.contains(name) { keptLabels.appendLabel(name, value) }
        }
        return keptLabels.bytes
    }
}
