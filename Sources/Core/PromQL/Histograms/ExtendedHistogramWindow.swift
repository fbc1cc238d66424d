internal import MetricsModel

/// A straight line between two histograms of one series.
struct HistogramInterpolation {
    let leftTime: Int64
    let left: Histogram
    let rightTime: Int64
    let right: Histogram
    /// Whether the counter was reset between the two histograms.
    let isReset: Bool

    /// The histogram at a time between the two histograms, or at the time of one of them.
    ///
    /// - Parameter isCounter: Whether a reset means that counting began at 0 immediately after the earlier histogram.
    /// - Throws: An error if exactly one of the two histograms has custom bounds.
    func value(
        at time: Int64,
        isCounter: Bool
    ) throws(IncompatibleHistograms) -> (histogram: Histogram, notes: HistogramNotes) {
        if time == leftTime { return (left, []) }
        if time == rightTime { return (right, []) }
        let share =
            HistogramWindow.seconds(from: leftTime, to: time)
            / HistogramWindow.seconds(from: leftTime, to: rightTime)
        if isCounter, isReset { return (right.multiplied(by: share), []) }
        var result = right
        var notes = try result.subtract(left)
        result.multiply(by: share)
        notes.formUnion(try result.add(left))
        notes.subtract([.conflictingResetsInAddition, .conflictingResetsInSubtraction])
        return (result, notes)
    }
}

extension HistogramSeries {
    /// The growth from one edge of an `anchored` or `smoothed` window to the other, without extrapolation.
    ///
    /// For counters, ``prepareResets()`` must have been called.
    ///
    /// - Parameters:
    ///   - window: A window that also contains the samples around its edges.
    ///   - isSmoothed: Whether the values at the edges are interpolated. Otherwise the last sample at or before the
    ///     start is used as the value at the start.
    /// - Returns: A gauge without empty buckets. Nil if there is no sample after the start, if all samples of a
    ///   smoothed window are after the end, or if schemas are mixed.
    func extendedGrowth(
        over window: HistogramWindow,
        isSmoothed: Bool,
        isCounter: Bool,
        isRate: Bool
    ) -> HistogramOutcome {
        guard let samples = extendedSamples(of: window, isSmoothed: isSmoothed) else {
            return HistogramOutcome(nil)
        }
        var notes: HistogramNotes = []
        let hasCommonSchema = commonSchema(of: samples, &notes) != nil
        if !isCounter { notes.remove(.notACounter) }
        guard hasCommonSchema else { return HistogramOutcome(nil, notes) }
        do throws(IncompatibleHistograms) {
            var edges = ExtendedEdges(self, samples, window, isSmoothed: isSmoothed)
            let left = try edges.left(isCounter: isCounter)
            var result = try edges.right(isCounter: isCounter)
            notes.formUnion(edges.notes)
            if !isCounter, left.resetHint != .gauge || result.resetHint != .gauge {
                notes.insert(.notAGauge)
            }
            notes.formUnion(try result.subtract(left))
            if isCounter {
                notes.formUnion(try edges.addResets(to: &result, left: left))
            }
            if isRate { result.divide(by: window.seconds) }
            notes.subtract([.conflictingResetsInAddition, .conflictingResetsInSubtraction])
            result.resetHint = .gauge
            result.compact()
            return HistogramOutcome(result, notes)
        } catch {
            return HistogramOutcome(nil, notes.union(.mixedSchemas))
        }
    }

    /// Returns the indexes of the samples that an `anchored` or `smoothed` window uses.
    ///
    /// The range begins with the last sample at or before the window's start, or with the first sample if there is
    /// none. It normally ends with the last sample. For a smoothed window, it ends with the first sample at or after
    /// the window's end, if there is one.
    func extendedSamples(of window: HistogramWindow, isSmoothed: Bool) -> Range<Int>? {
        var first = window.last
        while first > window.first, timestamps[first] > window.start { first -= 1 }
        var last = window.last
        if isSmoothed {
            while last > window.first, timestamps[last - 1] >= window.end { last -= 1 }
        }
        guard timestamps[last] > window.start else { return nil }
        if isSmoothed, timestamps[first] > window.end { return nil }
        return first..<last + 1
    }

    /// The value of a `smoothed` instant selector at the evaluation time, computed from the samples around that time.
    ///
    /// - Parameter window: The samples within the lookback before and after the evaluation time. `window.end` is the
    ///   evaluation time.
    /// - Returns: The sample at exactly that time, if there is one. Otherwise a value interpolated between the samples
    ///   before and after it, or the last earlier sample if there is no later one.
    func smoothedValue(in window: HistogramWindow) -> HistogramOutcome {
        var next = window.indexes.upperBound
        while next > window.first, timestamps[next - 1] >= window.end { next -= 1 }
        if next < window.indexes.upperBound, timestamps[next] == window.end {
            return HistogramOutcome(values[next])
        }
        guard next > window.first else { return HistogramOutcome(nil) }
        guard next < window.indexes.upperBound else {
            // The last sample is carried forward without its reset hint, because the hint describes the relation
            // between two stored samples and does not apply to a repeated value.
            var carried = values[next - 1]
            carried.resetHint = .unknown
            return HistogramOutcome(carried)
        }
        let left = values[next - 1]
        let right = values[next]
        guard left.usesCustomBounds == right.usesCustomBounds else {
            return HistogramOutcome(nil, .mixedSchemas)
        }
        let isCounter = left.resetHint != .gauge || right.resetHint != .gauge
        let line = HistogramInterpolation(
            leftTime: timestamps[next - 1],
            left: left,
            rightTime: timestamps[next],
            right: right,
            isReset: isCounter && right.isReset(after: left)
        )
        guard let result = try? line.value(at: window.end, isCounter: isCounter) else {
            return HistogramOutcome(nil, .mixedSchemas)
        }
        return HistogramOutcome(result.histogram, result.notes)
    }
}

/// The values at both edges of an extended window, and the resets between them.
private struct ExtendedEdges {
    private let series: HistogramSeries
    private let samples: Range<Int>
    private let window: HistogramWindow
    private let isLeftInterpolated: Bool
    private let isRightInterpolated: Bool
    private(set) var notes: HistogramNotes = []

    init(
        _ series: HistogramSeries,
        _ samples: Range<Int>,
        _ window: HistogramWindow,
        isSmoothed: Bool
    ) {
        self.series = series
        self.samples = samples
        self.window = window
        let isLine = isSmoothed && samples.count > 1
        isLeftInterpolated = isLine && series.timestamps[samples.lowerBound] < window.start
        isRightInterpolated = isLine && series.timestamps[samples.upperBound - 1] > window.end
    }

    mutating func left(isCounter: Bool) throws(IncompatibleHistograms) -> Histogram {
        guard isLeftInterpolated else { return series.values[samples.lowerBound] }
        return try value(from: samples.lowerBound, at: window.start, isCounter)
    }

    mutating func right(isCounter: Bool) throws(IncompatibleHistograms) -> Histogram {
        guard isRightInterpolated else { return series.values[samples.upperBound - 1] }
        return try value(from: samples.upperBound - 2, at: window.end, isCounter)
    }

    private mutating func value(
        from index: Int,
        at time: Int64,
        _ isCounter: Bool
    ) throws(IncompatibleHistograms) -> Histogram {
        let line = HistogramInterpolation(
            leftTime: series.timestamps[index],
            left: series.values[index],
            rightTime: series.timestamps[index + 1],
            right: series.values[index + 1],
            isReset: isCounter && series.isKnownReset(index + 1)
        )
        let result = try line.value(at: time, isCounter: isCounter)
        notes.formUnion(result.notes)
        return result.histogram
    }

    /// Adds the value that the counter had before each reset.
    ///
    /// If the left edge was interpolated after a reset, it already starts from 0, so that reset is not counted again.
    func addResets(
        to result: inout Histogram,
        left: Histogram
    ) throws(IncompatibleHistograms) -> HistogramNotes {
        var notes: HistogramNotes = []
        for index in series.resetIndexes(in: samples) {
            let isFirst = Int(index) == samples.lowerBound + 1
            if isFirst, isLeftInterpolated { continue }
            notes.formUnion(try result.add(isFirst ? left : series.values[Int(index) - 1]))
        }
        return notes
    }
}
