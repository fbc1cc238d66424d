/// Describes a run of samples that a summary omits between two kept samples; see `docs/design/summaries.md`.
///
/// Neither the omitted samples nor their two neighbours are staleness markers. A query window contains either all of
/// these omitted samples or none.
public struct OmittedSamples: Sendable, Equatable {
    /// The timestamp of the last sample before the omitted samples, in milliseconds.
    public var after: Int64
    public var count: Int
    /// The number of changes or resets that the omitted samples contribute.
    ///
    /// It is 0 unless the read asked for the ``SummaryFact`` `changes` or `resets`.
    public var pairCount: Int

    public init(after: Int64, count: Int, pairCount: Int = 0) {
        self.after = after
        self.count = count
        self.pairCount = pairCount
    }
}

/// The information that a function needs about omitted samples, besides their number.
public enum SummaryFact: Sendable, Hashable {
    case nothing
    /// The function needs the value before each counter reset, so those samples are never omitted.
    case counter
    case changes
    case resets
    /// The lowest omitted value is returned as a sample, a millisecond after the sample that precedes the omitted run.
    case minimum
    /// The highest omitted value is returned in the same way as for ``minimum``.
    case maximum
}

extension Double {
    /// Whether `changes` counts this value as a change from `older`.
    @inlinable package func isChange(from older: Double) -> Bool {
        self != older && !(isNaN && older.isNaN)
    }
}
