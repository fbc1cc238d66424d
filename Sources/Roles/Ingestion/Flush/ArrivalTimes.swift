/// Tracks the arrival time up to which all of a head's samples have been cut, that is, set aside for a flush.
///
/// A cut selects samples by timestamp, and timestamps may be ahead of the clock. So this arrival time cannot be derived
/// from the end of a cut. All times are milliseconds since the Unix epoch.
struct ArrivalTimes {
    /// All samples that were received before this time belong to cuts.
    private(set) var cutThrough = Int64.min
    /// Past observations of the head, in ascending order.
    ///
    /// Each entry says that at the wall-clock time `at`, all uncut samples had timestamps before `windowEnd`. Only the
    /// latest observation is kept for each `windowEnd`.
    private var looks: [(windowEnd: Int64, at: Int64)] = []

    /// - Parameter windowEnd: An upper bound on the timestamps of all uncut samples; nil if there are none.
    mutating func look(windowEnd: Int64?, at now: Int64) {
        let end = windowEnd ?? .min
        while let last = looks.last, last.windowEnd >= end { looks.removeLast() }
        looks.append((end, now))
    }

    /// Records that all samples with timestamps before `end` have been cut.
    mutating func cut(before end: Int64) {
        guard let index = looks.lastIndex(where: { $0.windowEnd <= end }) else { return }
        cutThrough = max(cutThrough, looks[index].at)
        looks.removeFirst(index + 1)
    }

    /// Forgets the observations that were made after `time`.
    mutating func forget(after time: Int64) {
        if cutThrough > time { cutThrough = .min }
        looks.removeAll { $0.at > time }
    }
}
