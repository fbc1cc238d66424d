/// The time windows from which a range query needs float samples.
///
/// There is one window per step, and the step is longer than a window, so there are gaps between the windows. For
/// example, with a step of an hour, `rate[5m]` needs one sample in twelve.
public struct SampleWindows: Sendable, Hashable {
    /// The inclusive end of the first window, in milliseconds.
    private let firstEnd: Int64
    /// Milliseconds from one window to the next one.
    private let step: Int64
    /// The length of a window in milliseconds, less than ``step``.
    private let length: Int64
    public let count: Int

    /// Returns nil if there are no gaps between the windows, or if a window boundary overflows `Int64`.
    ///
    /// - Parameters:
    ///   - firstEnd: The inclusive end of the first window, in milliseconds. A window covers `(end - length, end]`.
    ///   - step: Milliseconds from one window to the next one.
    public init?(firstEnd: Int64, step: Int64, length: Int64, count: Int) {
        guard count > 0, length >= 0, step > length else { return nil }
        let (distance, wraps) = step.multipliedReportingOverflow(by: Int64(count - 1))
        guard !wraps, !firstEnd.addingReportingOverflow(distance).overflow,
            !firstEnd.subtractingReportingOverflow(length).overflow
        else { return nil }
        self.firstEnd = firstEnd
        self.step = step
        self.length = length
        self.count = count
    }

    /// Whether each window is at most an eighth of the step long, so that the windows cover only a small part of the
    /// time.
    package var areShort: Bool { length <= step / 8 }

    /// Finds the samples that lie in windows.
    ///
    /// - Parameters:
    ///   - timestamps: The timestamps of the samples in milliseconds, ascending.
    ///   - found: Receives one range of sample indexes for each window that contains samples. It must have room for as
    ///     many ranges as there are windows or samples, whichever is less.
    /// - Returns: The number of ranges written to `found`.
    public func find(
        in timestamps: UnsafeBufferPointer<Int64>,
        into found: UnsafeMutableBufferPointer<Range<Int>>
    ) -> Int {
        guard let first = timestamps.first, let last = timestamps.last else { return 0 }
        return find(from: first, through: last, into: found) { time, start in
            // The wanted sample is usually close to `start`, so the search tries short distances first.
            var low = start
            var distance = 8
            while low + distance < timestamps.count, timestamps[low + distance] <= time {
                low += distance
                distance *= 2
            }
            var high = min(low + distance, timestamps.count)
            while low < high {
                let middle = low + (high - low) / 2
                if timestamps[middle] <= time { low = middle + 1 } else { high = middle }
            }
            return low
        }
    }

    /// Finds the range of sample indexes in each window, for `count` timestamps that begin at `first` and are
    /// `distance` apart.
    ///
    /// - Precondition: `distance` is positive, and the last timestamp fits into `Int64`.
    public func find(
        from first: Int64,
        every distance: Int64,
        count: Int,
        into found: UnsafeMutableBufferPointer<Range<Int>>
    ) -> Int {
        guard count > 0 else { return 0 }
        let last = first &+ distance &* Int64(count - 1)
        return find(from: first, through: last, into: found) { time, _ in
            if time < first { return 0 }
            if time >= last { return count }
            return Int(UInt64(bitPattern: time &- first) / UInt64(bitPattern: distance)) + 1
        }
    }

    /// - Parameter indexAfter: Returns the index of the first sample after `time`. It may begin its search at `start`,
    ///   which is never greater than that index.
    @inline(__always)
    private func find(
        from first: Int64,
        through last: Int64,
        into found: UnsafeMutableBufferPointer<Range<Int>>,
        indexAfter: (_ time: Int64, _ start: Int) -> Int
    ) -> Int {
        var index = 0
        var number = 0
        for window in firstWindow(endingFrom: first)..<count {
            let end = firstEnd &+ Int64(window) &* step
            guard end &- length < last else { break }
            let lower = indexAfter(end &- length, index)
            index = indexAfter(end, lower)
            guard lower < index else { continue }
            found.initializeElement(at: number, to: lower..<index)
            number += 1
        }
        return number
    }

    /// The first window that does not end before a time.
    private func firstWindow(endingFrom time: Int64) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = low + (high - low) / 2
            if firstEnd &+ Int64(middle) &* step < time { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension SampleColumns {
    /// Removes the floats that lie between windows; does nothing if there are histograms or start timestamps.
    public mutating func removeFloats(outside windows: SampleWindows) {
        guard histograms.isEmpty, startTimestamps.isEmpty else { return }
        let capacity = min(windows.count, timestamps.count)
        let kept = withUnsafeTemporaryAllocation(of: Range<Int>.self, capacity: capacity) { found in
            let count = timestamps.withUnsafeBufferPointer { windows.find(in: $0, into: found) }
            return timestamps.withUnsafeMutableBufferPointer { timestamps in
                values.withUnsafeMutableBufferPointer { values in
                    var kept = 0
                    for range in found[..<count] {
                        for index in range {
                            timestamps[kept] = timestamps[index]
                            values[kept] = values[index]
                            kept += 1
                        }
                    }
                    return kept
                }
            }
        }
        timestamps.removeLast(timestamps.count - kept)
        values.removeLast(values.count - kept)
    }
}
