internal import MetricsModel

/// The samples of a delta series that fall into one window.
///
/// Each sample is the growth between its start timestamp and its timestamp. `docs/design/deltas.md` explains why deltas
/// are added up at query time rather than when they are written.
struct DeltaWindow {
    /// The timestamps of the whole series, in milliseconds.
    let timestamps: [Int64]
    /// The start timestamps of the whole series.
    ///
    /// An unknown start timestamp is 0. The array is empty if all start timestamps are unknown.
    let starts: [Int64]
    /// The indexes in `timestamps` of the samples in the window; never empty.
    let indexes: Range<Int>
    /// The exclusive start of the window, in milliseconds.
    let start: Int64
    /// The inclusive end of the window, in milliseconds.
    let end: Int64

    /// The label that marks a series of deltas.
    static let label = LabelNameSet(["__temporality__"])

    /// How early or late a sender's reporting interval may begin, as a fraction of the interval's length.
    private static let jitter = 0.1
    /// Times count as equal if they differ by at most this fraction of an interval.
    private static let precision = 0.01

    /// Whether a canonical series key has the label `__temporality__` with the value `delta`.
    static func isMarked(_ key: UnsafeBufferPointer<UInt8>) -> Bool {
        var cursor = LabelCursor(key)
        while let (name, value) = cursor.next() {
            if label.contains(name) { return value.elementsEqual("delta".utf8) }
        }
        return false
    }

    var seconds: Double { HistogramWindow.seconds(from: start, to: end) }

    var lastTime: Int64 { timestamps[indexes.upperBound - 1] }

    /// Whether the sender's next sample is overdue at `time`.
    func hasEnded(before time: Int64) -> Bool {
        HistogramWindow.seconds(from: lastTime, to: time) > (1 + Self.jitter)
            * (lastInterval?.seconds ?? .infinity)
    }

    /// The time at which the sender started, which is the start timestamp of the window's first sample.
    ///
    /// It is nil if that start timestamp is unknown or lies outside the window.
    var birth: Int64? {
        seconds(of: indexes.lowerBound) != nil && starts[indexes.lowerBound] > start
            ? starts[indexes.lowerBound] : nil
    }

    /// Whether a new sender that started at `birth` has replaced the sender of this window's samples.
    ///
    /// That is the case if the new sender started after the old sender's last sample, and the old sender's next sample
    /// was due by `time`. A short overlap of the two senders is also accepted if the old sender has stopped by the end
    /// of the window.
    func isReplaced(bySenderBornAt birth: Int64, before time: Int64) -> Bool {
        guard birth > start, let length = lastInterval?.seconds else { return false }
        // In a rollout the new sender starts shortly before the old one stops. Accept such an overlap only if the old
        // sender's next sample is overdue at the end of the window.
        let overlap = HistogramWindow.seconds(from: birth, to: lastTime)
        if overlap < length, lastTime < time, hasEnded(before: end) { return true }
        return overlap <= Self.precision * length
            && HistogramWindow.seconds(from: lastTime, to: time) >= (1 - Self.jitter) * length
    }

    /// Whether the window is too short to tell if its only sample is a single event or part of a steady rate.
    var isTooShort: Bool {
        guard indexes.count == 1, birth == nil, let length = seconds(of: indexes.lowerBound) else {
            return false
        }
        return seconds < 2 * length && abs(seconds - length) > Self.precision * length
    }

    /// The duration in seconds that the sum of the deltas covers.
    ///
    /// This is normally the window length. If the window has several samples whose reporting intervals cover it without
    /// gaps, the duration is the total of these intervals instead. A steady rate then stays steady even if the window
    /// length is not a multiple of the reporting interval.
    var coveredSeconds: Double {
        let (first, last) = (indexes.lowerBound, indexes.upperBound - 1)
        guard first < last, let firstLength = seconds(of: first),
            let lastLength = seconds(of: last),
            starts[first] <= start, firstLength <= seconds,
            HistogramWindow.seconds(from: timestamps[last], to: end) < (1 + Self.jitter)
                * lastLength,
            indexes.dropFirst().allSatisfy(followsPrevious)
        else { return seconds }
        return HistogramWindow.seconds(from: starts[first], to: timestamps[last])
    }

    /// The samples in the latest reporting interval, and the interval's length in seconds; nil if the interval cannot
    /// be determined.
    ///
    /// The interval is that of the sender that wrote the window's last sample. The interval contains several samples if
    /// other senders wrote to the same series during it.
    var lastInterval: (indexes: Range<Int>, seconds: Double)? {
        let last = indexes.upperBound - 1
        func after(_ index: Int) -> (indexes: Range<Int>, seconds: Double) {
            (
                index + 1..<last + 1,
                HistogramWindow.seconds(from: timestamps[index], to: timestamps[last])
            )
        }
        guard let length = seconds(of: last) else {
            return indexes.count > 1 ? after(last - 1) : nil
        }
        var first = last
        while first > indexes.lowerBound, timestamps[first - 1] > starts[last] {
            first -= 1
            // Some senders never advance their start timestamp, so measure their interval from the previous sample.
            if starts[first] == starts[last] { return after(first) }
        }
        // The last sample's interval begins at the sender's previous sample, so look for the sample nearest to
        // `starts[last]`. Because of jitter, that sample may be slightly later than `starts[last]`. It is then the
        // sample at `first`, which must be left out of the interval.
        let late = HistogramWindow.seconds(from: starts[last], to: timestamps[first])
        let early =
            first > indexes.lowerBound
            ? HistogramWindow.seconds(from: timestamps[first - 1], to: starts[last]) : .infinity
        return late < min(early, Self.jitter * length) ? after(first) : (first..<last + 1, length)
    }

    /// Whether a sample's start timestamp matches the time of the previous sample, so that their intervals have no gap
    /// or overlap.
    private func followsPrevious(_ index: Int) -> Bool {
        guard let length = seconds(of: index) else { return false }
        let distance = HistogramWindow.seconds(from: timestamps[index - 1], to: timestamps[index])
        return abs(distance - length) <= Self.jitter * length
    }

    private func seconds(of index: Int) -> Double? {
        guard !starts.isEmpty, starts[index] != 0, starts[index] < timestamps[index] else {
            return nil
        }
        return HistogramWindow.seconds(from: starts[index], to: timestamps[index])
    }
}

extension SeriesSource {
    var hasDeltas: Bool {
        hasLabels(in: DeltaWindow.label) && (0..<count).contains(where: isDeltas)
    }

    func isDeltas(_ index: Int) -> Bool {
        var isMarked = false
        withKey(at: index) { isMarked = DeltaWindow.isMarked($0) }
        return isMarked
    }
}
