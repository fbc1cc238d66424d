internal import Glibc
internal import MetricsModel
internal import PromQL

/// A histogram bucket for the observations above `lower` and up to `upper`.
///
/// Unlike Prometheus' buckets it is not cumulative, so histograms with different layouts can be added.
struct Bucket: Hashable, Comparable, Sendable {
    let lower: Double
    let upper: Double

    /// The single bucket that holds all events of a ``Measure`` that has no histogram buckets.
    static let whole = Bucket(lower: 0, upper: .infinity)

    static func < (left: Bucket, right: Bucket) -> Bool {
        (left.upper, left.lower) < (right.upper, right.lower)
    }

    /// The fraction of the bucket's observations that are at most `value`, assuming that they are spread evenly.
    func share(upTo value: Double) -> Double {
        value >= upper ? 1 : value <= lower ? 0 : (value - lower) / (upper - lower)
    }
}

extension Bucket {
    /// Converts a native bucket, reducing the resolution to four buckets per power of two to keep recordings small.
    init(_ bucket: HistogramBucket, of histogram: Histogram, unit: Double) {
        var (lower, upper) = (max(0, bucket.lower), max(0, bucket.upper))
        if histogram.schema > 2, lower > 0 {
            let index = (4 * log2(upper) - 1e-6).rounded(.up)
            (lower, upper) = (exp2((index - 1) / 4), exp2(index / 4))
        }
        self.init(lower: lower / unit, upper: upper / unit)
    }
}
