internal import MetricsModel

/// The distribution of some requests' durations, in seconds.
struct Durations {
    private let buckets: [(bucket: Bucket, count: Double)]
    let count: Double

    init(_ buckets: [(bucket: Bucket, count: Double)]) {
        self.buckets = buckets.filter { $0.count > 0 }
        count = self.buckets.lazy.map(\.count).sum
    }

    /// The number of requests in the buckets that lie entirely above `seconds`.
    func count(above seconds: Double) -> Double {
        buckets.lazy.filter { $0.bucket.lower >= seconds }.map(\.count).sum
    }

    /// Returns the quantile `share` of the durations, interpolated as in `histogram_quantile`; nil without requests.
    ///
    /// If the quantile lies in the `+Inf` bucket, the result is the lower bound of that bucket, and `isBeyond` is true.
    func quantile(_ share: Double) -> (seconds: Double, isBeyond: Bool)? {
        guard count > 0 else { return nil }
        // Some senders write the largest finite float instead of `+Inf`.
        let bounds = (buckets.map(\.bucket.lower) + buckets.map(\.bucket.upper)).filter {
            $0 < 1e30
        }
        .sorted()
        let index = bounds.partitioningIndex(where: { count(upTo: $0) >= share * count })
        guard index < bounds.count else { return bounds.last.map { ($0, true) } }
        guard index > 0 else { return (bounds[0], false) }
        let (lower, upper) = (bounds[index - 1], bounds[index])
        let below = count(upTo: lower)
        return (
            lower + (upper - lower) * (share * count - below) / (count(upTo: upper) - below), false
        )
    }

    private func count(upTo seconds: Double) -> Double {
        buckets.reduce(0) { $0 + $1.count * $1.bucket.share(upTo: seconds) }
    }
}
