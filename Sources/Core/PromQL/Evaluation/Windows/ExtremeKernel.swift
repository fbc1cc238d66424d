/// `min_over_time` and `max_over_time`.
///
/// A queue holds the samples that can still become the minimum or maximum. The minimum or maximum of the current window
/// is at the front. Each sample enters and leaves the queue once, so the cost of a step does not depend on the length
/// of the window.
struct ExtremeKernel: WindowKernel {
    let isMaximum: Bool
    private var series: FloatSeries
    /// Indexes of samples.
    ///
    /// The entries before `first` have left the queue.
    private var queue: [Int32] = []
    private var first = 0
    private var end = 0

    init(isMaximum: Bool) {
        self.isMaximum = isMaximum
        series = FloatSeries(
            timestamps: UnsafeBufferPointer(start: nil, count: 0),
            values: UnsafeBufferPointer(start: nil, count: 0)
        )
    }

    mutating func begin(_ series: FloatSeries) {
        self.series = series
        queue.removeAll(keepingCapacity: true)
        first = 0
        end = 0
    }

    @inline(__always)
    mutating func value(_ window: Window) -> Double {
        let indexes = window.indexes
        if end < indexes.lowerBound { end = indexes.lowerBound }
        while end < indexes.upperBound {
            enter(end)
            end += 1
        }
        while first < queue.count, Int(queue[first]) < indexes.lowerBound { first += 1 }
        // If all samples in the window are NaN, the last one is the result.
        guard first < queue.count else { return window.values[window.count - 1] }
        return series.values[Int(queue[first])]
    }

    private mutating func enter(_ index: Int) {
        let value = series.values[index]
        guard !value.isNaN else { return }
        if first == queue.count {
            queue.removeAll(keepingCapacity: true)
            first = 0
        }
        // If two samples are equal, the earlier one stays in front. Which one is returned matters only for 0 and -0,
        // which are equal but not identical.
        while queue.count > first {
            let other = series.values[Int(queue[queue.count - 1])]
            guard isMaximum ? other < value : other > value else { break }
            queue.removeLast()
        }
        queue.append(Int32(truncatingIfNeeded: index))
    }
}
