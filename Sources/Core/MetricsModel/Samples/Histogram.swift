/// A native histogram: counts of observations in buckets whose bounds follow from a schema.
///
/// Counts are floats even if a client sends integers, because all computations on histograms use floats. Integer counts
/// stay exact up to 2^53.
///
/// With schema s in −4…8, the positive bucket `i` covers (2^((i−1)·2^−s), 2^(i·2^−s)]. The negative bucket `i` covers
/// the same range with the sign reversed.
public struct Histogram: Sendable, Hashable {
    /// A hint about whether the counter was reset since the previous sample.
    public enum ResetHint: UInt8, Sendable, CaseIterable {
        /// Nothing is known; readers have to compare the samples.
        case unknown = 0
        case reset = 1
        case notReset = 2
        /// The histogram is a gauge, not a counter.
        case gauge = 3
    }

    /// The counts of all buckets of one sign.
    ///
    /// Buckets that are not listed have count 0.
    public struct Buckets: Sendable, Hashable {
        /// Strictly ascending.
        public var indexes: [Int32]
        /// One count for each of ``indexes``, not cumulative; zeros are allowed.
        public var counts: [Double]

        public init(indexes: [Int32] = [], counts: [Double] = []) {
            precondition(indexes.count == counts.count, "\(indexes.count), \(counts.count)")
            self.indexes = indexes
            self.counts = counts
        }

        public static let none = Buckets()

        public var isEmpty: Bool { indexes.isEmpty }
    }

    /// The schema of histograms whose bounds are listed in ``customBounds``.
    public static let customSchema: Int8 = -53

    /// −4…8, or ``customSchema``.
    public var schema: Int8
    public var resetHint: ResetHint
    /// The non-negative bound of the zero bucket, which counts the observations in [−threshold, threshold].
    public var zeroThreshold: Double
    public var zeroCount: Double
    /// The number of all observations, including NaN observations; it may differ from the total of the bucket counts.
    public var count: Double
    /// The sum of all observations.
    ///
    /// If it has the bits of the staleness marker, the sample is a staleness marker.
    public var sum: Double
    public var positive: Buckets
    /// The buckets for negative observations; bucket i mirrors the positive bucket i.
    public var negative: Buckets
    /// Upper bounds of custom buckets, strictly ascending, without +Inf; empty for other schemas.
    ///
    /// Bucket `i` (from 0) covers (`bounds[i − 1]`, `bounds[i]`]. The first bucket begins at −Inf, and the one
    /// after the last bound ends at +Inf.
    public var customBounds: [Double]

    public init(
        schema: Int8 = 0,
        resetHint: ResetHint = .unknown,
        zeroThreshold: Double = 0,
        zeroCount: Double = 0,
        count: Double = 0,
        sum: Double = 0,
        positive: Buckets = .none,
        negative: Buckets = .none,
        customBounds: [Double] = []
    ) {
        self.schema = schema
        self.resetHint = resetHint
        self.zeroThreshold = zeroThreshold
        self.zeroCount = zeroCount
        self.count = count
        self.sum = sum
        self.positive = positive
        self.negative = negative
        self.customBounds = customBounds
    }

    /// Marks the end of a series of histograms.
    public static let staleMarker = Histogram(sum: StaleMarker.value)

    public var isStaleMarker: Bool { StaleMarker.isMarker(sum) }

    public var usesCustomBounds: Bool { schema == Self.customSchema }
}
