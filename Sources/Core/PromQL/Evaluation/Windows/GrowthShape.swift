internal import Glibc

/// The part of `rate`, `increase` and `delta` that depends only on timestamps: the samples of each window, and how far
/// to extrapolate.
///
/// Computing this part takes most of the time of these functions, mainly because of divisions. All series of a scrape
/// have the same timestamps, so one shape serves all of them.
final class GrowthShape: Sendable {
    /// The precomputed data of one window.
    ///
    /// It is kept small, because the entries of all windows are read for every series.
    private struct Step {
        /// Indexes of the first and the last sample; equal if there are fewer than two.
        var first: Int32 = 0
        var last: Int32 = 0
        /// The extrapolation factor, by which the growth from the first to the last sample is multiplied.
        var factor = 1.0
    }

    /// The timestamps for which the shape was computed, in milliseconds, ascending.
    let timestamps: [Int64]
    /// One entry for each step, up to the last step whose window starts before the last sample.
    private let steps: [Step]
    /// For each window, the data to recompute the factor if extrapolation would take a counter below 0.
    private let extrapolations: [Extrapolation]
    /// The total number of samples in all windows; a sample is counted once for each window that contains it.
    let processed: Int

    /// The size in bytes of the precomputed data of one window.
    static let stepSize = MemoryLayout<Step>.stride + MemoryLayout<Extrapolation>.stride

    /// - Precondition: The windows are neither `anchored` nor `smoothed`, and there are fewer than 2³¹ samples.
    init(timestamps: [Int64], windows: WindowGrid, isRate: Bool) {
        var steps: [Step] = []
        var extrapolations: [Extrapolation] = []
        steps.reserveCapacity(windows.grid.count)
        extrapolations.reserveCapacity(windows.grid.count)
        var times = WindowTimes()
        var processed = 0
        var lower = 0
        var upper = 0
        for index in 0..<windows.grid.count {
            let end = windows.end(index)
            let start = end.saturatingSubtract(windows.range)
            while lower < timestamps.count, timestamps[lower] <= start { lower += 1 }
            upper = max(upper, lower)
            while upper < timestamps.count, timestamps[upper] <= end { upper += 1 }
            if upper == lower, lower == timestamps.count { break }
            processed += upper - lower
            var step = Step()
            if upper - lower >= 2 {
                times.update(
                    first: timestamps[lower],
                    last: timestamps[upper - 1],
                    count: upper - lower,
                    start: start,
                    end: end,
                    isRate: isRate
                )
                step = Step(
                    first: Int32(lower),
                    last: Int32(upper - 1),
                    factor: times.extrapolation.factor
                )
            }
            steps.append(step)
            extrapolations.append(times.extrapolation)
        }
        self.timestamps = timestamps
        self.steps = steps
        self.extrapolations = extrapolations
        self.processed = processed
    }

    /// Whether the shape was made from the same timestamps.
    func isShape(of other: UnsafeBufferPointer<Int64>) -> Bool {
        guard other.count == timestamps.count else { return false }
        return timestamps.withUnsafeBytes { own in
            guard let left = own.baseAddress, let right = other.baseAddress else { return true }
            return memcmp(left, right, own.count) == 0
        }
    }

    /// Computes the function at all steps for values at these timestamps.
    ///
    /// - Parameter resets: The resets of the values; nil if decreases are not resets.
    func compute(
        _ values: UnsafeBufferPointer<Double>,
        _ resets: inout ResetCursor?,
        into column: StepColumn,
        _ stopCheck: inout StopCheck
    ) throws(EvaluationError) {
        precondition(values.count == timestamps.count, "\(values.count), \(timestamps.count)")
        let results = column.values
        let isCounter = resets != nil
        var cursor = resets.take() ?? ResetCursor()
        let hasResets = !cursor.isEmpty
        var first = -1
        var last = -1
        try steps.withUnsafeBufferPointer { (steps) throws(EvaluationError) in
            for index in steps.indices {
                let step = steps[index]
                guard step.first < step.last else {
                    results[index] = .absent
                    continue
                }
                let start = values[Int(step.first)]
                var growth = values[Int(step.last)] - start
                if hasResets {
                    // Count all samples of the window as work, because in the worst case each of them is a reset.
                    try stopCheck.count(Int(step.last - step.first))
                    cursor.add(in: Int(step.first)..<Int(step.last) + 1, of: values, to: &growth)
                }
                if isCounter, Extrapolation.mayReachZero(growth, from: start) {
                    results[index] = extrapolations[index].extrapolated(
                        growth,
                        from: start,
                        isCounter: true
                    )
                } else {
                    results[index] = growth * step.factor
                }
                if first < 0 { first = index }
                last = index
            }
        }
        if isCounter { resets = cursor }
        column.setFloats(first < 0 ? 0..<0 : first..<last + 1)
    }
}
