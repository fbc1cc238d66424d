internal import MetricsModel

/// A search for label names, or for the values of one label.
///
/// Like a ``SeriesSearch``, it runs in slices, so that the head is locked only for a short time.
public struct LabelSearch: Sendable {
    /// Number of the label whose values are wanted; nil if label names are wanted.
    let name: UInt32?
    /// The series to search.
    var series: SeriesSearch
    /// Whether each label name or value has been found.
    ///
    /// The array is indexed by name number in a search for names, and by ``LabelPairs/Pair/place`` in a search for
    /// values.
    var isFound: [Bool] = []
    /// For each shape (the set of label names of a series), the index of the label ``name`` in that shape.
    ///
    /// See ``LabelShapes/findPositions(of:into:)``.
    var positions: [Int32] = []
    /// The index of the next name or value to probe; nil when probing is done.
    ///
    /// To probe a name or value is to check whether a few of its series have samples in the range. The search checks
    /// all series only if probing leaves some names or values undecided.
    var next: Int?
    /// Indexes in ``isFound`` of the names or values that probing left undecided.
    var undecided: [Int] = []
    /// The smallest range that contains all sample times recorded with ``note(sampleTime:)``.
    ///
    /// Each successful probe records the time of one sample. The range is nil if a probe could not tell that time, or
    /// if a probe left a name or value undecided.
    var knownSampleTimes: ClosedRange<Int64>?
    var hasUnknownSampleTime = false

    /// Records the time of a sample whose series has a label name or value that the search found.
    ///
    /// - Parameter time: The sample's timestamp; nil if it is not known.
    mutating func note(sampleTime time: Int64?) {
        guard let time, !hasUnknownSampleTime else {
            knownSampleTimes = nil
            hasUnknownSampleTime = true
            return
        }
        let old = knownSampleTimes ?? time...time
        knownSampleTimes = min(old.lowerBound, time)...max(old.upperBound, time)
    }

    /// The approximate number of series that are probed for one name or value before all series are searched.
    static let probeCount = 32
    /// The minimum number of values that are tried when a label name is probed.
    ///
    /// If the label has fewer values than this minimum, all its values are tried. To try a value is to check a few of
    /// the series that have it.
    static let probedPairs = 8
    /// If a name or value has at most this many series, all of them are probed, which is faster than searching every
    /// series of the head.
    static let fewSeries = 1024
}
