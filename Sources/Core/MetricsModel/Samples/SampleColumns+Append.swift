extension SampleColumns {
    /// Appends a float.
    ///
    /// - Parameter start: The start timestamp in ms, which is when counting began; 0 if unknown.
    public mutating func append(timestamp: Int64, value: Double, start: Int64 = 0) {
        timestamps.append(timestamp)
        values.append(value)
        StartColumnRule.append(start, to: &startTimestamps, count: timestamps.count)
    }

    /// Pads ``startTimestamps`` with zeros (unknown) to the number of float samples, unless that column is empty.
    ///
    /// Call it after appending directly to ``timestamps`` and ``values``.
    @inlinable
    public mutating func fillStarts() {
        guard !startTimestamps.isEmpty else { return }
        while startTimestamps.count < timestamps.count { startTimestamps.append(0) }
    }

    /// Removes the last samples so that the given numbers of floats and histograms remain.
    public mutating func truncate(floats: Int, histograms histogramCount: Int) {
        timestamps.removeLast(timestamps.count - floats)
        values.removeLast(values.count - floats)
        StartColumnRule.truncate(&startTimestamps, to: floats)
        histograms.truncate(to: histogramCount)
    }
}

extension HistogramColumns {
    /// Appends a histogram.
    ///
    /// - Parameter start: The start timestamp in ms, which is when counting began; 0 if unknown.
    public mutating func append(timestamp: Int64, value: Histogram, start: Int64 = 0) {
        timestamps.append(timestamp)
        values.append(value)
        StartColumnRule.append(start, to: &startTimestamps, count: timestamps.count)
    }

    /// Pads ``startTimestamps`` with zeros (unknown) to the number of histograms, unless that column is empty.
    ///
    /// Call it after appending directly to ``timestamps`` and ``values``.
    public mutating func fillStarts() {
        guard !startTimestamps.isEmpty else { return }
        while startTimestamps.count < timestamps.count { startTimestamps.append(0) }
    }

    public mutating func truncate(to count: Int) {
        timestamps.removeLast(timestamps.count - count)
        values.removeLast(values.count - count)
        StartColumnRule.truncate(&startTimestamps, to: count)
    }
}

/// Edits a column of start timestamps, which stays empty until a sample has a known (non-zero) start timestamp.
private enum StartColumnRule {
    /// - Parameter count: The number of samples, including the one that the start timestamp belongs to.
    static func append(_ start: Int64, to starts: inout [Int64], count: Int) {
        guard start != 0 || !starts.isEmpty else { return }
        while starts.count < count - 1 { starts.append(0) }
        starts.append(start)
    }

    static func truncate(_ starts: inout [Int64], to count: Int) {
        guard starts.count > count else { return }
        starts.removeLast(starts.count - count)
        if starts.allSatisfy({ $0 == 0 }) { starts.removeAll(keepingCapacity: true) }
    }
}

extension HistogramColumns: Equatable {
    /// Compares timestamps, the bits of the histograms, and their reset hints.
    ///
    /// An empty column of start timestamps differs from one with zeros.
    public static func == (left: HistogramColumns, right: HistogramColumns) -> Bool {
        left.timestamps == right.timestamps && left.startTimestamps == right.startTimestamps
            && left.values.count == right.values.count
            && zip(left.values, right.values).allSatisfy {
                $0.isIdentical(to: $1) && $0.resetHint == $1.resetHint
            }
    }
}
