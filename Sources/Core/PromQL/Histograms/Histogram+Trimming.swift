internal import Glibc
internal import MetricsModel

extension Histogram {
    /// Which observations remain when a histogram is trimmed: those below the limit or those above it.
    enum KeptSide {
        case below
        case above
    }

    /// Keeps only the observations on one side of `limit`, for the operators `</` and `>/`.
    ///
    /// A bucket that contains the limit keeps an interpolated share of its count. If any observations are removed, the
    /// histogram's count is recomputed from the remaining buckets, and its sum is estimated from their midpoints.
    /// Otherwise the count and the sum are unchanged.
    func trimmed(at limit: Double, keeping side: KeptSide) -> Histogram {
        var result = self
        var rest = TrimRest()
        let limits = TrimLimits(limit: limit, side: side)
        let isLinear = usesCustomBounds
        for position in positive.indexes.indices where positive.counts[position] != 0 {
            let bucket = positiveBucket(at: position)
            let kept = limits.kept(of: bucket, isLinear: isLinear)
            rest.add(kept, of: &result.positive.counts[position])
        }
        for position in negative.indexes.indices where negative.counts[position] != 0 {
            let bucket = negativeBucket(at: position)
            let kept = limits.kept(of: bucket, isLinear: isLinear)
            rest.add(kept, of: &result.negative.counts[position])
        }
        if zeroCount > 0, !usesCustomBounds {
            let kept = limits.keptOfZeroBucket(populatedZeroBucket)
            rest.add(kept, of: &result.zeroCount)
        }
        if rest.hasLost {
            result.count = rest.count
            result.sum = rest.sum
            result.compact()
        }
        return result
    }

    /// The zero bucket, narrowed to the side of 0 on which the histogram has observations.
    ///
    /// If the other buckets have observations on only one side of 0, the zero bucket's bound on the other side is set
    /// to 0.
    private var populatedZeroBucket: HistogramBucket {
        let hasPositive = positive.counts.contains { $0 != 0 }
        let hasNegative = negative.counts.contains { $0 != 0 }
        var bucket = zeroBucket
        if hasPositive, !hasNegative { bucket.lower = 0 }
        if hasNegative, !hasPositive { bucket.upper = 0 }
        return bucket
    }
}

/// The part of one bucket that remains.
private struct KeptShare {
    var count: Double
    /// The estimated mean of the remaining observations.
    var middle: Double
}

/// The part of all buckets that remains.
private struct TrimRest {
    var count = 0.0
    var sum = 0.0
    var hasLost = false

    mutating func add(_ kept: KeptShare, of bucketCount: inout Double) {
        count += kept.count
        sum += kept.middle * kept.count
        if bucketCount != kept.count {
            bucketCount = kept.count
            hasLost = true
        }
    }
}

/// The value at which a histogram is cut, and the side that remains.
private struct TrimLimits {
    let limit: Double
    let side: Histogram.KeptSide

    func kept(of bucket: HistogramBucket, isLinear: Bool) -> KeptShare {
        let isAllKept = side == .below ? bucket.upper <= limit : bucket.lower >= limit
        if isAllKept {
            let middle = Self.middle(bucket.lower, bucket.upper, like: bucket, isLinear: isLinear)
            return KeptShare(count: bucket.count, middle: middle)
        }
        let isCut = side == .below ? bucket.lower < limit : bucket.upper > limit
        guard isCut else { return KeptShare(count: 0, middle: 0) }
        if bucket.lower == -.infinity { return keptFromInfinity(of: bucket) }
        if bucket.upper == .infinity { return keptToInfinity(of: bucket) }
        let below =
            limit <= bucket.lower || limit >= bucket.upper
            ? (limit <= bucket.lower ? 0 : bucket.count)
            : bucket.count * bucket.share(below: limit, isLinear: isLinear)
        switch side {
        case .below:
            let middle = Self.middle(bucket.lower, limit, like: bucket, isLinear: isLinear)
            return KeptShare(count: below, middle: middle)
        case .above:
            let middle = Self.middle(limit, bucket.upper, like: bucket, isLinear: isLinear)
            return KeptShare(count: bucket.count - below, middle: middle)
        }
    }

    func keptOfZeroBucket(_ bucket: HistogramBucket) -> KeptShare {
        let all = KeptShare(count: bucket.count, middle: (bucket.lower + bucket.upper) / 2)
        let none = KeptShare(count: 0, middle: 0)
        if limit <= bucket.lower { return side == .below ? none : all }
        if limit >= bucket.upper { return side == .below ? all : none }
        let width = bucket.upper - bucket.lower
        switch side {
        case .below:
            let share = (limit - bucket.lower) / width
            return KeptShare(count: bucket.count * share, middle: (bucket.lower + limit) / 2)
        case .above:
            let share = (bucket.upper - limit) / width
            return KeptShare(count: bucket.count * share, middle: (limit + bucket.upper) / 2)
        }
    }

    /// The remaining part of a bucket that begins at −Inf.
    ///
    /// If the bucket's upper bound is positive, the bucket is treated as beginning at 0.
    private func keptFromInfinity(of bucket: HistogramBucket) -> KeptShare {
        let isBounded = bucket.upper != .infinity
        switch side {
        case .below:
            if limit > 0, bucket.upper > 0, isBounded {
                return KeptShare(count: bucket.count * limit / bucket.upper, middle: limit / 2)
            }
            if bucket.upper <= 0 { return KeptShare(count: bucket.count, middle: limit) }
        case .above:
            if limit == -.infinity { return KeptShare(count: bucket.count, middle: 0) }
            if limit >= 0, bucket.upper > limit, isBounded {
                let count = bucket.count * (1 - limit / bucket.upper)
                return KeptShare(count: count, middle: (limit + bucket.upper) / 2)
            }
        }
        return KeptShare(count: 0, middle: 0)
    }

    /// The remaining part of a bucket that ends at +Inf.
    ///
    /// The bucket cannot be interpolated, so all its observations are assumed to be above the limit.
    private func keptToInfinity(of bucket: HistogramBucket) -> KeptShare {
        side == .above && limit >= bucket.lower
            ? KeptShare(count: bucket.count, middle: limit) : KeptShare(count: 0, middle: 0)
    }

    /// The middle of the remaining part of a bucket.
    private static func middle(
        _ lower: Double,
        _ upper: Double,
        like bucket: HistogramBucket,
        isLinear: Bool
    ) -> Double {
        if lower.isInfinite {
            if upper.isInfinite { return 0 }
            return upper > 0 ? upper / 2 : upper
        }
        if upper.isInfinite { return lower }
        if isLinear { return (lower + upper) / 2 }
        let middle = sqrt((lower * upper).magnitude)
        return bucket.includesUpper ? middle : -middle
    }
}
