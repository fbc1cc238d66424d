/// `quantile_over_time`: keeps the samples of the window sorted by value from step to step.
///
/// Samples are inserted and removed by binary search. An insertion or removal shifts the other samples, which is cheap
/// because they are contiguous in memory. For windows of up to a few tens of thousands of samples, this is faster than
/// sorting each window.
///
/// If a window differs much from the previous window, or is the only window of an instant query, the kernel finds the
/// quantile by quickselect instead of sorting.
struct QuantileKernel: WindowKernel {
    /// The quantile at each step.
    let quantiles: [Double]
    private var series: FloatSeries
    /// The values of the previous window.
    private var values: [Double] = []
    /// Whether `values` is sorted: ascending, NaN first, and equal values such as 0 and -0 in order of time.
    private var isSorted = false
    private var held = 0..<0

    /// The most insertions and removals for one step; each takes time in proportion to the size of the window.
    private static let maximumChanges = 128

    init(quantiles: [Double]) {
        self.quantiles = quantiles
        series = FloatSeries(
            timestamps: UnsafeBufferPointer(start: nil, count: 0),
            values: UnsafeBufferPointer(start: nil, count: 0)
        )
    }

    mutating func begin(_ series: FloatSeries) {
        self.series = series
        held = 0..<0
    }

    mutating func value(_ window: Window) -> Double {
        let wanted = window.indexes
        let common = wanted.clamped(to: held)
        let changes = held.count + wanted.count - 2 * common.count
        let isSliding = common.count * 2 >= wanted.count && changes <= Self.maximumChanges
        if isSliding, isSorted {
            for index in held.lowerBound..<common.lowerBound { remove(series.values[index]) }
            for index in common.upperBound..<wanted.upperBound { insert(series.values[index]) }
        } else {
            values.removeAll(keepingCapacity: true)
            values.append(contentsOf: window.values)
            if isSliding { Quantile.sort(&values) }
        }
        held = wanted
        isSorted = isSliding
        let quantile = quantiles[window.step]
        return isSorted
            ? Quantile.value(quantile, ofSorted: values) : Quantile.value(quantile, of: &values)
    }

    /// Inserts a value that is newer than all others.
    private mutating func insert(_ value: Double) {
        values.insert(value, at: position(where: { Quantile.precedes(value, $0) }))
    }

    /// Removes a value that is older than all others.
    private mutating func remove(_ value: Double) {
        values.remove(at: position(where: { !Quantile.precedes($0, value) }))
    }

    /// Returns the first index whose value satisfies a predicate.
    ///
    /// The predicate must be false for all earlier values and true for all later values.
    private func position(where predicate: (Double) -> Bool) -> Int {
        var low = 0
        var high = values.count
        while low < high {
            let middle = (low + high) / 2
            if predicate(values[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
