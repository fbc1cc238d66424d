internal import MetricsModel

/// The floats of one series that a range function gets at one step.
struct Window {
    /// The timestamps of the samples in milliseconds, ascending.
    let timestamps: UnsafeBufferPointer<Int64>
    let values: UnsafeBufferPointer<Double>
    /// The index of the window's first sample in the series.
    let firstIndex: Int
    /// The exclusive start of the window, in milliseconds.
    let start: Int64
    /// The inclusive end of the window, in milliseconds.
    let end: Int64
    /// The step of the grid.
    let step: Int
    /// The number of samples in the window that summaries have omitted.
    var omittedCount = 0

    var count: Int { values.count }

    /// The indexes in the series of the window's samples.
    var indexes: Range<Int> { firstIndex..<firstIndex + values.count }
}

/// The floats of one series, without staleness markers.
struct FloatSeries {
    /// The timestamps of the samples in milliseconds, ascending.
    let timestamps: UnsafeBufferPointer<Int64>
    let values: UnsafeBufferPointer<Double>

    var count: Int { values.count }

    /// The window that contains the samples with these indexes.
    func window(_ indexes: Range<Int>, from start: Int64, through end: Int64, step: Int) -> Window {
        Window(
            timestamps: UnsafeBufferPointer(rebasing: timestamps[indexes]),
            values: UnsafeBufferPointer(rebasing: values[indexes]),
            firstIndex: indexes.lowerBound,
            start: start,
            end: end,
            step: step
        )
    }
}

/// The windows of a range selector or subquery, one for each step of a grid.
struct WindowGrid: Sendable {
    let grid: StepGrid
    let shift: TimeShift
    /// The length of a window in milliseconds.
    let range: Int64
    let edges: WindowEdges
    /// The lookback delta: how many milliseconds anchored and smoothed windows extend beyond plain windows.
    let lookback: Int64

    /// The inclusive end of a step's window, in milliseconds.
    func end(_ step: Int) -> Int64 { shift.reference(at: grid.time(step)) }

    /// The time range of the samples that a window needs; `after` is exclusive and `through` is inclusive.
    func bounds(from start: Int64, to end: Int64) -> (after: Int64, through: Int64) {
        switch edges {
        case .plain: (start, end)
        case .anchored: (start.saturatingSubtract(lookback), end)
        case .smoothed: (start.saturatingSubtract(lookback), end.saturatingAdd(lookback))
        }
    }
}

extension WindowGrid {
    /// The windows as ``SampleWindows``, which let a read skip the floats between windows; nil if no floats can be
    /// skipped.
    var withGaps: SampleWindows? {
        let first = end(0)
        // Check that the window advances with each step; with `@`, all steps have the same window.
        guard edges == .plain, grid.count > 1, end(1) == first.saturatingAdd(grid.step) else {
            return nil
        }
        return SampleWindows(firstEnd: first, step: grid.step, length: range, count: grid.count)
    }

    /// The samples of a window.
    ///
    /// Anchored and smoothed windows get additional samples at their edges.
    ///
    /// - Throws: An error if an anchored or smoothed window contains histograms.
    func contents(
        of samples: SampleColumns,
        at step: Int
    ) throws(EvaluationError) -> SampleColumns {
        let end = end(step)
        let start = end.saturatingSubtract(range)
        let bounds = bounds(from: start, to: end)
        let histograms = samples.histograms.timestamps.withUnsafeBufferPointer {
            $0.firstIndex(after: bounds.after)..<$0.firstIndex(after: bounds.through)
        }
        guard edges == .plain || histograms.isEmpty else {
            let name = edges == .anchored ? "anchored" : "smoothed"
            throw .execution(message: "\(name) modifier is not supported with histograms")
        }
        return samples.withFloats { series in
            let lower = series.timestamps.firstIndex(after: bounds.after)
            let upper = series.timestamps.firstIndex(after: bounds.through)
            let window = series.window(lower..<upper, from: start, through: end, step: step)
            if edges != .plain {
                let extended = ExtendedWindow(window, isSmoothed: edges == .smoothed)
                guard let (timestamps, values) = extended?.contents() else {
                    return SampleColumns()
                }
                return SampleColumns(timestamps: timestamps, values: values)
            }
            return SampleColumns(
                timestamps: Array(window.timestamps),
                values: Array(window.values),
                histograms: HistogramColumns(
                    timestamps: Array(samples.histograms.timestamps[histograms]),
                    values: Array(samples.histograms.values[histograms])
                )
            )
        }
    }
}

extension SampleColumns {
    /// The total weight of the samples towards the sample limit.
    var budget: Int { values.count + histograms.values.reduce(0) { $0 + $1.budget } }
}
