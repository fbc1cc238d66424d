internal import MetricsModel

/// `sum_over_time` and `avg_over_time`.
///
/// If all values are integers whose sums are exact, the kernel keeps a running sum and subtracts the samples that leave
/// the window.
///
/// For other values, a window with few samples is added up again at each step, in order of time. A window with more
/// samples is split in two. The split point is the only time in the window that is a multiple of the window length. The
/// sum before the split point is precomputed for each possible first sample, and the sum after it is kept as a running
/// sum.
///
/// With this split, the cost of a step does not depend on the length of the window. The split point depends only on the
/// window itself, so the result does not depend on earlier steps. Rounding errors are compensated, so the split changes
/// the result only in rare cases, such as large values that cancel each other.
struct SumKernel: WindowKernel {
    let isAverage: Bool
    private var series: FloatSeries
    /// The time in milliseconds at which the split point has to move.
    ///
    /// A window that ends before this time is split at the same point as the previous window.
    private var nextBorder = Int64.min
    /// `suffixes[i]` is the sum from sample `suffixStart + i` up to the split point.
    private var suffixes: [Part] = []
    private var suffixStart = 0
    /// The sum from the split point up to `end`.
    private var tail = Part()
    private var end = 0

    /// Whether every sum of consecutive samples is free of rounding errors.
    private var isExact = false
    /// The sum of the samples in `summed`, if sums are exact.
    private var sum = 0.0
    private var summed = 0..<0

    private static let shortCount = 32

    init(isAverage: Bool) {
        self.isAverage = isAverage
        series = FloatSeries(
            timestamps: UnsafeBufferPointer(start: nil, count: 0),
            values: UnsafeBufferPointer(start: nil, count: 0)
        )
    }

    mutating func begin(_ series: FloatSeries) {
        self.series = series
        nextBorder = .min
        isExact = Self.hasExactSums(series.values)
        sum = 0
        summed = 0..<0
    }

    @inline(__always)
    mutating func value(_ window: Window) -> Double {
        // A window with omitted samples can use the exact sum too, because summaries omit samples only from series
        // whose sums are exact.
        if isExact || window.omittedCount > 0 {
            let sum = exactSum(window.indexes)
            return isAverage ? sum / Double(window.count + window.omittedCount) : sum
        }
        if window.count > Self.shortCount {
            let (sum, largest) = slidingSum(window)
            let count = Double(window.count)
            // Use the result of `slidingSum` only if no partial sum can overflow. `slidingSum` does not add the samples
            // in order of time, and an overflow would make the result depend on the order of the additions.
            if sum.total.isFinite, (largest * count).isFinite {
                return isAverage ? sum.sum / count + sum.compensation / count : sum.total
            }
        }
        return isAverage ? OverTimeFunctions.average(window) : OverTimeFunctions.sum(window)
    }

    /// Whether the values are integers that are small enough for all their sums to be exact.
    ///
    /// The loop has no branches, so that the compiler can vectorise it.
    private static func hasExactSums(_ values: UnsafeBufferPointer<Double>) -> Bool {
        let limit = min(0x1p51, 0x1p53 / Double(max(values.count, 1))).bitPattern
        // Adding and then subtracting this constant rounds a number of much smaller magnitude to an integer.
        let rounding = 0x1.8p52
        var fractions: UInt64 = 0
        var belowLimit = UInt64.max
        for value in values {
            fractions |= (value - (value + rounding - rounding)).bitPattern
            belowLimit &= value.magnitude.bitPattern &- limit
        }
        return fractions == 0 && Int64(bitPattern: belowLimit) < 0
    }

    private mutating func exactSum(_ indexes: Range<Int>) -> Double {
        if indexes.lowerBound >= summed.upperBound {
            sum = 0
            summed = indexes.lowerBound..<indexes.lowerBound
        }
        for index in summed.upperBound..<indexes.upperBound { sum += series.values[index] }
        for index in summed.lowerBound..<indexes.lowerBound { sum -= series.values[index] }
        summed = indexes
        return sum
    }

    private mutating func slidingSum(_ window: Window) -> (sum: KahanSum, largest: Double) {
        if window.end >= nextBorder { split(window) }
        while end < window.indexes.upperBound {
            tail.add(series.values[end])
            end += 1
        }
        let place = window.firstIndex - suffixStart
        guard place < suffixes.count else { return (tail.sum, tail.largest) }
        let first = suffixes[place]
        return (first.sum.merged(with: tail.sum), max(first.largest, tail.largest))
    }

    /// Moves the split point into `window`, and recomputes `suffixes`.
    ///
    /// A sample exactly at the split point belongs to `suffixes`, not to `tail`.
    private mutating func split(_ window: Window) {
        let length = window.end.saturatingSubtract(window.start)
        let border = window.end.flooredDivision(by: length).saturatingMultiply(length)
        let count = window.timestamps.firstIndex(after: border)
        nextBorder = border.saturatingAdd(length)
        suffixStart = window.firstIndex
        end = suffixStart + count
        tail = Part()
        suffixes.removeAll(keepingCapacity: true)
        suffixes.append(contentsOf: repeatElement(Part(), count: count))
        var part = Part()
        for index in (0..<count).reversed() {
            part.add(window.values[index])
            suffixes[index] = part
        }
    }

    /// The sum of consecutive samples.
    private struct Part {
        var sum = KahanSum()
        /// The largest absolute value among the samples.
        var largest = 0.0

        mutating func add(_ value: Double) {
            sum.add(value)
            largest = max(largest, value.magnitude)
        }
    }
}
