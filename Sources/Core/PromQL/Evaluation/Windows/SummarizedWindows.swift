internal import MetricsModel

extension WindowRunner {
    /// Computes the function at all steps for a series from which summaries have omitted some floats.
    ///
    /// Summaries keep the samples at window edges and at resets, so the kernel gets the same result as from all
    /// samples. Only the counts of omitted samples and of their changes or resets have to be added.
    func run(
        _ series: FloatSeries,
        omitting omitted: UnsafeBufferPointer<OmittedSamples>,
        _ windows: WindowGrid,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) -> Int {
        let (times, column) = (series.timestamps, memory.column)
        let steps = windows.steps(reaching: times.first, through: times.last)
        begin(series)
        var (lower, upper) = (0, 0)
        var inside = OmittedCursor()
        var (processed, first, last) = (0, -1, -1)
        for step in steps {
            let end = windows.end(step)
            let start = end.saturatingSubtract(windows.range)
            let (after, through) = windows.bounds(from: start, to: end)
            while upper < times.count, times[upper] <= through { upper += 1 }
            while lower < upper, times[lower] <= after { lower += 1 }
            inside.move(after: after, through: through, in: omitted)
            var result = Double.absent
            if lower < upper {
                var window = series.window(lower..<upper, from: start, through: end, step: step)
                window.omittedCount = inside.count
                processed += window.count + inside.count
                try memory.stopCheck.count(window.count)
                result = value(window)
                if inside.pairCount != 0 { result += Double(inside.pairCount) }
            }
            column.values[step] = result
            guard !result.isAbsent else { continue }
            if first < 0 { first = step }
            last = step
        }
        column.setFloats(first < 0 ? 0..<0 : first..<last + 1)
        return processed
    }
}

/// Counts the omitted samples in a window, and their changes or resets, as the window moves forward.
struct OmittedCursor {
    private(set) var count = 0
    private(set) var pairCount = 0
    /// The runs of omitted samples in the current window are `omitted[oldest..<next]`.
    private var oldest = 0
    private var next = 0

    @inline(__always)
    mutating func move(
        after: Int64,
        through: Int64,
        in omitted: UnsafeBufferPointer<OmittedSamples>
    ) {
        while next < omitted.count, omitted[next].after <= through {
            count += omitted[next].count
            pairCount += omitted[next].pairCount
            next += 1
        }
        while oldest < next, omitted[oldest].after <= after {
            count -= omitted[oldest].count
            pairCount -= omitted[oldest].pairCount
            oldest += 1
        }
    }
}

extension WindowGrid {
    /// The steps whose windows overlap the time range from `first` through `last`; empty if either is nil.
    fileprivate func steps(reaching first: Int64?, through last: Int64?) -> Range<Int> {
        guard let first, let last else { return 0..<0 }
        let lower = firstStep { bounds(from: 0, to: end($0)).through >= first }
        return
            lower..<max(
                lower,
                firstStep { bounds(from: end($0).saturatingSubtract(range), to: 0).after >= last }
            )
    }

    private func firstStep(where isPast: (Int) -> Bool) -> Int {
        var (low, high) = (0, grid.count)
        while low < high {
            let middle = (low + high) / 2
            if isPast(middle) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
