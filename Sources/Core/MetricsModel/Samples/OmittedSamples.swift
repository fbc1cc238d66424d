/// Describes a run of samples that a summary omits between two kept samples; see `docs/design/summaries.md`.
///
/// There is no staleness marker among the omitted samples and the two kept samples around them. A window of a query
/// contains either the whole run or none of it.
public struct OmittedSamples: Sendable, Equatable {
    /// The timestamp of the last sample before the omitted samples, in milliseconds.
    public var after: Int64
    public var count: Int
    /// The amount that the omitted samples add to the result of `changes` or `resets`.
    ///
    /// These functions count pairs of consecutive samples. Their result for all samples is their result for the kept
    /// samples plus this amount. The amount is 0 unless the read asked for ``SummaryFact/changes`` or
    /// ``SummaryFact/resets``.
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
    /// The function needs the lowest omitted value, which the read returns as an extra sample 1 ms after the last kept
    /// sample before the run.
    case minimum
    /// The function needs the highest omitted value, which the read returns as an extra sample; see ``minimum``.
    case maximum
}

extension Double {
    /// Whether `changes` counts this value as a change from `older`.
    @inlinable package func isChange(from older: Double) -> Bool {
        self != older && !(isNaN && older.isNaN)
    }
}
