internal import MetricsModel

/// The zero bucket that a histogram would have with a higher threshold.
struct WidenedZeroBucket: Sendable, Hashable {
    var count: Double
    /// The new threshold, which is at least the requested one.
    ///
    /// It does not fall inside a non-empty bucket.
    var threshold: Double
}

extension Histogram {
    /// Returns the zero bucket widened to a higher threshold, with the counts of the buckets that it absorbs.
    ///
    /// If the threshold falls inside a non-empty bucket, it is raised to that bucket's outer bound (the one farther
    /// from 0). This is repeated for the positive and negative buckets until the threshold splits no non-empty bucket.
    func widenedZeroBucket(threshold wanted: Double) -> WidenedZeroBucket {
        var threshold = wanted
        guard threshold > zeroThreshold else {
            return WidenedZeroBucket(count: zeroCount, threshold: zeroThreshold)
        }
        while true {
            var total = zeroCount
            collect(positive, into: &total, upTo: &threshold)
            let afterPositive = threshold
            collect(negative, into: &total, upTo: &threshold)
            // If the negative buckets have raised the threshold, the loop has to check the positive buckets again.
            if threshold == afterPositive {
                return WidenedZeroBucket(count: total, threshold: threshold)
            }
        }
    }

    private func collect(
        _ buckets: Buckets,
        into total: inout Double,
        upTo threshold: inout Double
    ) {
        for position in buckets.indexes.indices {
            let index = Int(buckets.indexes[position])
            guard BucketBounds.upper(index - 1, schema: schema) < threshold else { return }
            total += buckets.counts[position]
            let upper = BucketBounds.upper(index, schema: schema)
            if upper > threshold {
                if buckets.counts[position] != 0 { threshold = upper }
                return
            }
        }
    }

    /// Raises the threshold of the zero bucket, and merges the buckets below the new threshold into it.
    ///
    /// If the threshold stays the same, the method does nothing, even if a bucket overlaps the zero bucket because the
    /// resolution was reduced earlier.
    mutating func widenZeroBucket(to bucket: WidenedZeroBucket) {
        guard bucket.threshold > zeroThreshold else { return }
        zeroCount = bucket.count
        zeroThreshold = bucket.threshold
        positive.dropFirst(positive.count(below: bucket.threshold, schema: schema))
        negative.dropFirst(negative.count(below: bucket.threshold, schema: schema))
    }

    /// The lowest zero threshold to which both histograms can be widened without splitting a non-empty bucket.
    func commonZeroThreshold(with other: Histogram) -> Double {
        var threshold = max(zeroThreshold, other.zeroThreshold)
        // The loop terminates, because the threshold only rises, and only to bounds of buckets that are not empty.
        while true {
            let mine = widenedZeroBucket(threshold: threshold).threshold
            let theirs = other.widenedZeroBucket(threshold: max(threshold, mine)).threshold
            let next = max(mine, theirs)
            guard next > threshold else { return threshold }
            threshold = next
        }
    }
}

extension Histogram.Buckets {
    /// The number of buckets that begin below a threshold.
    func count(below threshold: Double, schema: Int8) -> Int {
        var position = 0
        while position < indexes.count,
            BucketBounds.upper(Int(indexes[position]) - 1, schema: schema) < threshold
        {
            position += 1
        }
        return position
    }

    mutating func dropFirst(_ count: Int) {
        indexes.removeFirst(count)
        counts.removeFirst(count)
    }
}
