/// `rate`, `increase` and `delta` over windows of floats that are neither `anchored` nor `smoothed`.
///
/// The kernel finds the counter resets once for each series. The extrapolation factor depends only on where the samples
/// lie in a window, so the next step reuses the factor if its samples lie at the same positions. If samples and steps
/// are regular, the factor never changes and a step costs one multiplication.
struct GrowthKernel: WindowKernel {
    /// Whether decreases are resets.
    let isCounter: Bool
    /// Whether to divide by the window's length.
    let isRate: Bool
    private var resets = ResetCursor()
    private var times = WindowTimes()

    init(isCounter: Bool, isRate: Bool) {
        self.isCounter = isCounter
        self.isRate = isRate
    }

    mutating func begin(_ series: FloatSeries) {
        if isCounter { resets.find(in: series.values) }
    }

    @inline(__always)
    mutating func value(_ window: Window) -> Double {
        guard window.count >= 2 else { return .absent }
        let first = window.values[0]
        var growth = window.values[window.count - 1] - first
        if isCounter { resets.add(in: window, to: &growth) }
        times.update(
            first: window.timestamps[0],
            last: window.timestamps[window.count - 1],
            count: window.count + window.omittedCount,
            start: window.start,
            end: window.end,
            isRate: isRate
        )
        return times.extrapolation.extrapolated(growth, from: first, isCounter: isCounter)
    }
}

/// The part of the extrapolation that depends only on the times in a window.
struct WindowTimes: Sendable {
    private var beforeFirst = Int64.min
    private var span = Int64.min
    private var afterLast = Int64.min
    private var count = -1
    private(set) var extrapolation = Extrapolation()

    /// Updates `extrapolation` for a window with at least two samples; times are in milliseconds.
    @inline(__always)
    mutating func update(
        first: Int64,
        last: Int64,
        count: Int,
        start: Int64,
        end: Int64,
        isRate: Bool
    ) {
        if first &- start == beforeFirst, last &- first == span, end &- last == afterLast,
            count == self.count
        {
            return
        }
        beforeFirst = first &- start
        span = last &- first
        afterLast = end &- last
        self.count = count
        recompute(range: end &- start, isRate)
    }

    @inline(__always)
    private mutating func recompute(range window: Int64, _ isRate: Bool) {
        let milliseconds = SIMD4(
            Double(span),
            Double(beforeFirst),
            Double(afterLast),
            Double(window)
        )
        // One SIMD division converts all four values to seconds, with the same results as four separate divisions.
        let seconds = milliseconds / 1000
        extrapolation = Extrapolation(
            sampled: seconds[0],
            toStart: seconds[1],
            toEnd: seconds[2],
            range: seconds[3],
            count: count,
            isRate: isRate
        )
    }
}

/// How the growth from the first to the last sample of a window is extrapolated to its edges.
struct Extrapolation: Sendable {
    /// Seconds from the first to the last sample.
    private var sampled = 0.0
    /// How many seconds to extrapolate before the first sample and after the last one.
    private var toStart = 0.0
    private var toEnd = 0.0
    /// The divisor of the result: the length of the window in seconds for `rate`, and 1 for `increase` and `delta`.
    private var divisor = 1.0
    /// The extrapolation factor, by which the growth from the first to the last sample is multiplied.
    private(set) var factor = 1.0

    init() {}

    /// - Parameters:
    ///   - toStart: Seconds from the start of the window to the first sample.
    ///   - toEnd: Seconds from the last sample to the end of the window.
    ///   - range: The length of the window in seconds.
    ///   - count: The number of samples, at least two.
    @inline(__always)
    init(
        sampled: Double,
        toStart: Double,
        toEnd: Double,
        range: Double,
        count: Int,
        isRate: Bool
    ) {
        self.sampled = sampled
        self.toStart = toStart
        self.toEnd = toEnd
        divisor = isRate ? range : 1
        // If a window edge is at least 1.1 average sample intervals away from the nearest sample, extrapolation covers
        // only half an interval on that side. The exact test needs a division. This cheaper test, with a slightly lower
        // threshold, skips the division in the usual case where both edges are near a sample.
        if max(toStart, toEnd) * Double(count - 1) >= sampled * 1.0999 {
            let average = sampled / Double(count - 1)
            let threshold = average * 1.1
            if toStart >= threshold { self.toStart = average / 2 }
            if toEnd >= threshold { self.toEnd = average / 2 }
        }
        factor = factor(toStart: self.toStart)
    }

    /// Whether extrapolating a counter backwards from its first sample might reach 0.
    ///
    /// Counters are never negative, so the extrapolation must stop at 0. It goes back at most 1.1 average sample
    /// intervals, which lowers the value by less than twice `growth`. It therefore cannot reach 0 if `first` is at
    /// least twice `growth`.
    @inline(__always)
    static func mayReachZero(_ growth: Double, from first: Double) -> Bool {
        growth > 0 && first >= 0 && first < 2 * growth
    }

    /// Extrapolates the growth between the first and the last sample to the window's edges, which gives the function's
    /// result.
    @inline(__always)
    func extrapolated(_ growth: Double, from first: Double, isCounter: Bool) -> Double {
        if isCounter, Self.mayReachZero(growth, from: first) {
            let toZero = sampled * (first / growth)
            if toZero < toStart { return growth * factor(toStart: toZero) }
        }
        return growth * factor
    }

    private func factor(toStart: Double) -> Double {
        let factor = sampled == 0 ? 1 : (sampled + toStart + toEnd) / sampled
        // The divisor is 1 for `increase` and `delta`, so they need no separate branch.
        return factor / divisor
    }
}

/// The resets of a counter, for windows that only move forward.
struct ResetCursor {
    /// The index of the first sample after each reset.
    private var indexes: [Int32] = []
    private var next = 0

    /// Finds the resets of a series.
    ///
    /// The memory of the previous series is used again.
    mutating func find(in values: UnsafeBufferPointer<Double>) {
        indexes.removeAll(keepingCapacity: true)
        next = 0
        guard values.count > 1, Self.mayDecrease(values) else { return }
        var previous = values[0]
        for index in 1..<values.count {
            let value = values[index]
            if value < previous { indexes.append(Int32(truncatingIfNeeded: index)) }
            previous = value
        }
    }

    /// Whether the values may decrease; branch-free, so that the compiler can compare several values at a time.
    private static func mayDecrease(_ values: UnsafeBufferPointer<Double>) -> Bool {
        var differences: UInt64 = 0
        for index in 1..<values.count {
            differences |= (values[index] - values[index &- 1]).bitPattern
        }
        return Double(bitPattern: differences).sign == .minus
    }

    /// Adds to `result` the counter's value before each reset within a window, oldest first.
    @inline(__always)
    mutating func add(in window: Window, to result: inout Double) {
        add(in: window.indexes, to: &result) { window.values[$0 - window.firstIndex] }
    }

    /// Whether the series has no resets.
    var isEmpty: Bool { indexes.isEmpty }

    /// Adds to `result` the counter's value before each reset within a range of samples, oldest first.
    @inline(__always)
    mutating func add(
        in window: Range<Int>,
        of values: UnsafeBufferPointer<Double>,
        to result: inout Double
    ) {
        add(in: window, to: &result) { values[$0] }
    }

    @inline(__always)
    private mutating func add(
        in window: Range<Int>,
        to result: inout Double,
        _ value: (_ index: Int) -> Double
    ) {
        guard next < indexes.count else { return }
        while next < indexes.count, Int(indexes[next]) <= window.lowerBound { next += 1 }
        var index = next
        while index < indexes.count, Int(indexes[index]) < window.upperBound {
            result += value(Int(indexes[index]) - 1)
            index += 1
        }
    }
}
