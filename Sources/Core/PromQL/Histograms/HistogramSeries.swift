internal import MetricsModel

/// The histograms of one series, prepared for windows that move over them.
///
/// Consecutive histograms are compared only once, not again for each window. The series contains no staleness markers.
struct HistogramSeries {
    /// The timestamps of the histograms in milliseconds, ascending.
    let timestamps: [Int64]
    /// One histogram for each of ``timestamps``.
    let values: [Histogram]
    /// One start timestamp for each of ``timestamps`` in milliseconds, 0 if unknown; empty if start timestamps are
    /// not used.
    let startTimestamps: [Int64]
    /// For each sample, the number of resets up to it.
    private var resetCounts: [Int32] = []
    private var resetIndexes: [Int32] = []
    /// For each sample, the number of changes up to it.
    private var changeCounts: [Int32] = []
    /// Whether all histograms have the same schema and none is a gauge.
    ///
    /// If so, `rate` and `increase` need not check the schemas and reset hints in each window.
    private(set) var isUniformCounter = false
    private(set) var hasOverlaps = false

    init(timestamps: [Int64], values: [Histogram], startTimestamps: [Int64] = []) {
        precondition(timestamps.count == values.count, "\(timestamps.count), \(values.count)")
        precondition(
            startTimestamps.isEmpty || startTimestamps.count == timestamps.count,
            "\(startTimestamps.count), \(timestamps.count)"
        )
        self.timestamps = timestamps
        self.values = values
        self.startTimestamps = startTimestamps
    }

    /// Finds the resets.
    ///
    /// Must be called before the series is used as a counter.
    mutating func prepareResets() {
        guard resetCounts.isEmpty, !values.isEmpty else { return }
        resetCounts.reserveCapacity(values.count)
        resetCounts.append(0)
        isUniformCounter = values[0].resetHint != .gauge
        for index in values.indices.dropFirst() {
            if isReset(at: index) { resetIndexes.append(Int32(index)) }
            resetCounts.append(Int32(resetIndexes.count))
            if values[index].schema != values[0].schema || values[index].resetHint == .gauge {
                isUniformCounter = false
            }
            if isOverlap(at: index) { hasOverlaps = true }
        }
    }

    /// Finds the changes.
    ///
    /// Must be called before ``changes(in:)``.
    mutating func prepareChanges() {
        guard changeCounts.isEmpty, !values.isEmpty else { return }
        changeCounts.reserveCapacity(values.count)
        changeCounts.append(0)
        for index in values.indices.dropFirst() {
            let isChange = !values[index].isSame(as: values[index - 1])
            changeCounts.append(changeCounts[index - 1] + (isChange ? 1 : 0))
        }
    }

    /// The number of resets between the samples of a window; the window must not be empty.
    func resets(in window: Range<Int>) -> Int {
        Int(resetCounts[window.upperBound - 1] - resetCounts[window.lowerBound])
    }

    /// The number of changes between the samples of a window; the window must not be empty.
    func changes(in window: Range<Int>) -> Int {
        Int(changeCounts[window.upperBound - 1] - changeCounts[window.lowerBound])
    }

    /// Whether the counter was reset between the samples at `index - 1` and `index`.
    func isKnownReset(_ index: Int) -> Bool {
        index > 0 && resetCounts[index] != resetCounts[index - 1]
    }

    /// The indexes of the samples in a window that follow a reset.
    ///
    /// The window's first sample is never included.
    func resetIndexes(in window: Range<Int>) -> ArraySlice<Int32> {
        guard !window.isEmpty else { return [] }
        let lower = Int(resetCounts[window.lowerBound])
        let upper = Int(resetCounts[window.upperBound - 1])
        return resetIndexes[lower..<upper]
    }

    /// Whether the start timestamp of a sample in the window overlaps the previous sample.
    ///
    /// A start timestamp overlaps if it has changed and is earlier than the time of the previous sample. The window's
    /// first sample is not checked.
    func overlaps(in window: Range<Int>) -> Bool {
        hasOverlaps && window.dropFirst().contains { isOverlap(at: $0) }
    }

    private func isReset(at index: Int) -> Bool {
        if !startTimestamps.isEmpty,
            StartTimestamp.isReset(
                start: startTimestamps[index],
                at: timestamps[index],
                previousStart: startTimestamps[index - 1],
                previousTime: timestamps[index - 1]
            )
        {
            return true
        }
        return values[index].isReset(after: values[index - 1])
    }

    private func isOverlap(at index: Int) -> Bool {
        !startTimestamps.isEmpty
            && StartTimestamp.isOverlap(
                start: startTimestamps[index],
                previousStart: startTimestamps[index - 1],
                previousTime: timestamps[index - 1]
            )
    }
}
