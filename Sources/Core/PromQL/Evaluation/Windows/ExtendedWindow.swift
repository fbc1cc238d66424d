/// A straight line between two samples.
struct Interpolation {
    let leftTime: Int64
    let leftValue: Double
    let rightTime: Int64
    let rightValue: Double

    /// - Parameter isCounter: Whether a decrease is a reset, after which counting began at 0.
    func value(at time: Int64, isCounter: Bool) -> Double {
        let left = isCounter && rightValue < leftValue ? 0 : leftValue
        return left
            + (rightValue - left) * Double(time - leftTime) / Double(rightTime - leftTime)
    }
}

/// An `anchored` or `smoothed` window: its samples and the values at both edges.
struct ExtendedWindow {
    private let window: Window
    private let isSmoothed: Bool
    /// The index of the last sample at or before the window's start, or 0 if there is no such sample.
    private let first: Int
    /// The index of the last sample that is used.
    ///
    /// A smoothed window uses samples up to the first one at or after its end, if there is such a sample.
    private let last: Int

    /// Makes an extended window from a window that also contains the samples around its edges.
    ///
    /// Returns nil if there is no sample after the start or, for a smoothed window, if all samples are after the end.
    init?(_ window: Window, isSmoothed: Bool) {
        let times = window.timestamps
        let count = times.count
        guard count > 0, times[count - 1] > window.start else { return nil }
        first = max(0, times.firstIndex(after: window.start) - 1)
        last =
            isSmoothed
            ? min(count - 1, times.firstIndex(after: window.end.saturatingSubtract(1))) : count - 1
        guard times[last] > window.start, times[first] <= window.end else { return nil }
        self.window = window
        self.isSmoothed = isSmoothed
    }

    /// The value at the window's start.
    func left(isCounter: Bool) -> Double {
        guard isSmoothed, window.timestamps[first] < window.start, first < last else {
            return window.values[first]
        }
        return line(from: first).value(at: window.start, isCounter: isCounter)
    }

    /// The value at the window's end.
    func right(isCounter: Bool) -> Double {
        guard isSmoothed, last > 0, window.timestamps[last] > window.end else {
            return window.values[last]
        }
        return line(from: last - 1).value(at: window.end, isCounter: isCounter)
    }

    /// The indexes of the samples that lie strictly between the window's start and end.
    var inner: Range<Int> {
        let from = window.timestamps[first] <= window.start ? first + 1 : first
        let to = window.timestamps[last] >= window.end ? last : last + 1
        return from..<max(from, to)
    }

    /// The indexes from the sample that supplies the value at the window's start (the anchor) through the last sample.
    var fromAnchor: Range<Int> { first..<last + 1 }

    /// The growth from one edge to the other.
    ///
    /// For a counter, the value before each reset is added to the result.
    func increase(isCounter: Bool) -> Double {
        let left = left(isCounter: isCounter)
        let right = right(isCounter: isCounter)
        guard isCounter else { return right - left }
        var correction = 0.0
        var previous = left
        for index in inner {
            let value = window.values[index]
            if value < previous { correction += previous }
            previous = value
        }
        if right < previous { correction += previous }
        return right - left + correction
    }

    /// Returns the timestamps and values of the samples inside the window, with an extra sample exactly at each edge.
    func contents() -> ([Int64], [Double]) {
        var timestamps = [window.start]
        var values = [left(isCounter: false)]
        timestamps.append(contentsOf: window.timestamps[inner])
        values.append(contentsOf: window.values[inner])
        timestamps.append(window.end)
        values.append(right(isCounter: false))
        return (timestamps, values)
    }

    private func line(from index: Int) -> Interpolation {
        Interpolation(
            leftTime: window.timestamps[index],
            leftValue: window.values[index],
            rightTime: window.timestamps[index + 1],
            rightValue: window.values[index + 1]
        )
    }
}
