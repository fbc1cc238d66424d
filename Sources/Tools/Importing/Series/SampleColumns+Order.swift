internal import MetricsModel

/// Operations on samples from import sources, which may be out of order.
extension SampleColumns {
    /// Whether timestamps strictly ascend, and none has both a float and a histogram.
    var isInOrder: Bool {
        guard timestamps.isAscending, histograms.timestamps.isAscending else { return false }
        return timestamps.isEmpty || !histograms.timestamps.contains(where: timestamps.has)
    }

    var isStorable: Bool { histograms.values.allSatisfy(\.isStorable) }

    /// Sorts by time.
    ///
    /// If samples have the same timestamp, the first one is kept, and a float takes precedence over a histogram.
    ///
    /// - Parameter onRemoval: Called with the time of each sample that is removed.
    mutating func putInOrder(onRemoval: (Int64) -> Void) {
        if !timestamps.isAscending { keepFloats(at: timestamps.ascendingIndexes(onRemoval)) }
        if !histograms.timestamps.isAscending {
            keepHistograms(at: histograms.timestamps.ascendingIndexes(onRemoval))
            // Clear the `notReset` hints, because sorting may have changed the predecessor that each hint refers to.
            for index in histograms.values.indices
            where histograms.values[index].resetHint == .notReset {
                histograms.values[index].resetHint = .unknown
            }
        }
        guard !timestamps.isEmpty, !histograms.isEmpty else { return }
        let times = histograms.timestamps
        for time in times where timestamps.has(time) { onRemoval(time) }
        keepHistograms(at: times.indices.filter { !timestamps.has(times[$0]) })
    }

    /// Removes the histograms that are invalid or too large for a block.
    mutating func removeUnstorable(onRemoval: (Int64) -> Void) {
        guard !isStorable else { return }
        let kept = histograms.values.indices.filter { index in
            if histograms.values[index].isStorable { return true }
            onRemoval(histograms.timestamps[index])
            return false
        }
        keepHistograms(at: kept)
    }

    /// Removes the samples whose timestamps also occur in `other`.
    ///
    /// `self` and `other` must be sorted by time.
    mutating func remove(timesOf other: SampleColumns) {
        guard !other.isEmpty else { return }
        let times = other.allTimestamps
        keepFloats(at: timestamps.indexes(notIn: times))
        keepHistograms(at: histograms.timestamps.indexes(notIn: times))
    }

    /// The timestamps of floats and histograms, ascending if the columns are in order.
    var allTimestamps: [Int64] {
        histograms.isEmpty ? timestamps : (timestamps + histograms.timestamps).sorted()
    }

    /// The timestamp of the first sample at or after `time`; nil if there is none.
    ///
    /// The columns must be sorted by time.
    func firstTime(notBefore time: Int64) -> Int64? {
        let float = timestamps[timestamps.partitioningIndex { $0 >= time }...].first
        let times = histograms.timestamps
        guard let histogram = times[times.partitioningIndex { $0 >= time }...].first else {
            return float
        }
        return min(float ?? .max, histogram)
    }

    /// The samples in a range.
    ///
    /// The columns must be in order.
    func part(in range: TimeRange) -> SampleColumns {
        let (floats, others) = (
            timestamps.indexes(in: range), histograms.timestamps.indexes(in: range)
        )
        guard floats.count + others.count < count else { return self }
        let starts = histograms.startTimestamps
        return SampleColumns(
            timestamps: Array(timestamps[floats]),
            values: Array(values[floats]),
            startTimestamps: startTimestamps.isEmpty ? [] : Array(startTimestamps[floats]),
            histograms: HistogramColumns(
                timestamps: Array(histograms.timestamps[others]),
                values: Array(histograms.values[others]),
                startTimestamps: starts.isEmpty ? [] : Array(starts[others])
            )
        )
    }

    private mutating func keepFloats(at indexes: [Int]) {
        timestamps = timestamps.elements(at: indexes)
        values = values.elements(at: indexes)
        startTimestamps = startTimestamps.elements(at: indexes)
    }

    private mutating func keepHistograms(at indexes: [Int]) {
        histograms = HistogramColumns(
            timestamps: histograms.timestamps.elements(at: indexes),
            values: histograms.values.elements(at: indexes),
            startTimestamps: histograms.startTimestamps.elements(at: indexes)
        )
    }
}

extension Array {
    /// The elements at `indexes`; an empty array, such as a column of unknown start timestamps, stays empty.
    fileprivate func elements(at indexes: [Int]) -> [Element] {
        isEmpty ? [] : indexes.map { self[$0] }
    }
}

extension [Int64] {
    /// Whether the array, which must be in ascending order, contains `time`.
    func has(_ time: Int64) -> Bool { self[partitioningIndex { $0 >= time }...].first == time }

    fileprivate var isAscending: Bool {
        var index = 1
        while index < count, self[index - 1] < self[index] { index += 1 }
        return index >= count
    }

    fileprivate func indexes(in range: TimeRange) -> Range<Int> {
        let first = partitioningIndex { $0 >= range.start }
        return first..<Swift.max(first, partitioningIndex { $0 >= range.end })
    }

    fileprivate func indexes(notIn others: [Int64]) -> [Int] {
        var other = 0
        return indices.filter { index in
            while other < others.count, others[other] < self[index] { other += 1 }
            return other == others.count || others[other] != self[index]
        }
    }

    /// The index of the first occurrence of each time, in order of time.
    fileprivate func ascendingIndexes(_ onRepeat: (Int64) -> Void) -> [Int] {
        var previous: Int64?
        return indices.sorted { self[$0] < self[$1] }.filter { index in
            defer { previous = self[index] }
            if previous == self[index] { onRepeat(self[index]) }
            return previous != self[index]
        }
    }
}
