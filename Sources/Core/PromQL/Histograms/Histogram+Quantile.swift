internal import MetricsModel

extension Histogram {
    /// The value below which the given share of observations lies, estimated from the buckets.
    ///
    /// The result is −Inf if `share` is below 0, and +Inf if it is above 1. It is NaN if `share` is NaN or the
    /// histogram has no observations. NaN observations are treated as lying above all buckets.
    func quantile(_ share: Double) -> HistogramEstimate {
        if share < 0 { return HistogramEstimate(-.infinity) }
        if share > 1 { return HistogramEstimate(.infinity) }
        if count == 0 || share.isNaN { return HistogramEstimate(.nan) }
        // The search for the rank starts at the lowest bucket for quantiles below 0.5, and otherwise at the highest.
        // NaN observations are part of `count` but are in no bucket, so a histogram that has any must be searched from
        // the lowest bucket.
        let goesUp = sum.isNaN || share < 0.5
        let rank = (goesUp ? share : 1 - share) * count
        let buckets = buckets
        let found =
            goesUp
            ? Self.bucket(in: buckets, reaching: rank)
            : Self.bucket(in: buckets.reversed(), reaching: rank)
        var bucket = found.bucket
        if let fixed = fixedQuantile(&bucket) { return HistogramEstimate(fixed) }
        // Because of rounding errors, the buckets may contain more than the total.
        let reached = min(found.reached, count)
        if reached < rank {
            return sum.isNaN
                ? HistogramEstimate(.nan, .quantileIsNaN) : HistogramEstimate(bucket.upper)
        }
        let isSkewed = sum.isNaN && reached + found.rest() < count
        let position = goesUp ? rank - (reached - bucket.count) : reached - rank
        let isLinear = usesCustomBounds || (bucket.lower <= 0 && bucket.upper >= 0)
        return HistogramEstimate(
            bucket.value(at: position / bucket.count, isLinear: isLinear),
            isSkewed ? .quantileIsSkewed : []
        )
    }

    /// The result of searching the buckets for a rank.
    ///
    /// `bucket` is the bucket that contains the rank. If no bucket contains it, `bucket` is the last one that was
    /// visited.
    private struct WalkEnd {
        var bucket: HistogramBucket
        /// The number of observations in all visited buckets, including `bucket`.
        var reached: Double
        /// Returns the number of observations in the buckets that were not visited.
        var rest: () -> Double
    }

    private static func bucket(
        in buckets: some Collection<HistogramBucket>,
        reaching rank: Double
    ) -> WalkEnd {
        var last = HistogramBucket(
            lower: 0,
            upper: 0,
            includesLower: false,
            includesUpper: false,
            count: 0
        )
        var reached = 0.0
        var position = buckets.startIndex
        while position != buckets.endIndex {
            let bucket = buckets[position]
            buckets.formIndex(after: &position)
            last = bucket
            if bucket.count == 0 { continue }
            reached += bucket.count
            if reached >= rank { break }
        }
        let behind = buckets[position...]
        return WalkEnd(bucket: last, reached: reached) {
            behind.reduce(0) { $0 + $1.count }
        }
    }

    /// Returns the quantile if `bucket` does not allow interpolation, because one of its bounds is infinite.
    ///
    /// Otherwise it returns nil, and narrows `bucket` to the bounds between which the caller must interpolate.
    private func fixedQuantile(_ bucket: inout HistogramBucket) -> Double? {
        guard usesCustomBounds else {
            if bucket.lower < 0, bucket.upper > 0 { bucket = narrowed(bucket) }
            return nil
        }
        if bucket.lower == -.infinity {
            if bucket.upper <= 0 { return bucket.upper }
            bucket.lower = 0
        } else if bucket.upper == .infinity {
            return bucket.lower
        }
        return nil
    }
}
