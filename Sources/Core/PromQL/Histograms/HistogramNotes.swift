internal import MetricsModel

/// Unusual conditions that were found in a computation with histograms.
///
/// Each of them becomes an annotation of the query.
public struct HistogramNotes: OptionSet, Sendable, Hashable {
    public let rawValue: UInt32

    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// A function for counters was applied to a gauge.
    public static let notACounter = HistogramNotes(rawValue: 1 << 0)
    /// A function for gauges was applied to a counter.
    public static let notAGauge = HistogramNotes(rawValue: 1 << 1)
    /// A window or group contains exponential and custom buckets, so there is no result.
    public static let mixedSchemas = HistogramNotes(rawValue: 1 << 2)
    /// A histogram with the hint `reset` was combined with one with the hint `notReset`.
    public static let conflictingResetsInAddition = HistogramNotes(rawValue: 1 << 3)
    public static let conflictingResetsInSubtraction = HistogramNotes(rawValue: 1 << 4)
    public static let conflictingResetsInAggregation = HistogramNotes(rawValue: 1 << 5)
    /// Histograms had different custom bounds, so only their common bounds were used.
    public static let boundsReconciledInAddition = HistogramNotes(rawValue: 1 << 6)
    public static let boundsReconciledInSubtraction = HistogramNotes(rawValue: 1 << 7)
    public static let boundsReconciledInAggregation = HistogramNotes(rawValue: 1 << 8)
    /// A sample's start timestamp has changed and is earlier than the time of the previous sample.
    public static let overlappingStartTime = HistogramNotes(rawValue: 1 << 9)
    /// The quantile lies among observations of NaN.
    public static let quantileIsNaN = HistogramNotes(rawValue: 1 << 10)
    /// The quantile is skewed by observations of NaN, which count as greater than all other observations.
    public static let quantileIsSkewed = HistogramNotes(rawValue: 1 << 11)
    /// The histogram has observations of NaN, which `histogram_fraction` counts in no interval.
    public static let fractionExcludesNaN = HistogramNotes(rawValue: 1 << 12)
    /// An operator is not defined for the kinds of its operands, so there is no result.
    public static let incompatibleTypes = HistogramNotes(rawValue: 1 << 13)
    /// An operator was applied to exponential and custom buckets, so there is no result.
    public static let incompatibleBuckets = HistogramNotes(rawValue: 1 << 14)
}

/// A histogram, if there is a result, and the notes about its computation.
struct HistogramOutcome: Sendable, Hashable {
    var value: Histogram?
    var notes: HistogramNotes

    init(_ value: Histogram?, _ notes: HistogramNotes = []) {
        self.value = value
        self.notes = notes
    }
}

/// A float computed from a histogram, and the notes about its computation.
struct HistogramEstimate: Sendable, Hashable {
    var value: Double
    var notes: HistogramNotes

    init(_ value: Double, _ notes: HistogramNotes = []) {
        self.value = value
        self.notes = notes
    }
}
