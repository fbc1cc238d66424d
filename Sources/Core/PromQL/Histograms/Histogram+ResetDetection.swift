public import MetricsModel

extension Histogram {
    /// Whether the counter was reset between `previous` and this histogram, which follows it in the series.
    ///
    /// The hints `reset` and `notReset` are trusted. Without such a hint, every decrease of a count is a reset. Some
    /// changes of the bucket layout also imply a reset, because a running counter never makes them. Examples are a
    /// higher schema and a lower zero threshold.
    public func isReset(after previous: Histogram) -> Bool {
        switch resetHint {
        case .reset: return true
        case .notReset: return false
        case .unknown, .gauge: break
        }
        if count < previous.count { return true }
        if usesCustomBounds || previous.usesCustomBounds {
            return usesCustomBounds != previous.usesCustomBounds
                || hasLostCustomBuckets(since: previous)
        }
        if schema > previous.schema || zeroThreshold < previous.zeroThreshold { return true }
        var previousZeroCount = previous.zeroCount
        if zeroThreshold != previous.zeroThreshold {
            let widened = previous.widenedZeroBucket(threshold: zeroThreshold)
            // It is a reset if the new zero threshold falls inside a non-empty bucket of the previous histogram.
            if widened.threshold != zeroThreshold { return true }
            previousZeroCount = widened.count
        }
        return zeroCount < previousZeroCount
            || hasLost(positive, since: previous.positive, of: previous)
            || hasLost(negative, since: previous.negative, of: previous)
    }

    /// The reset hint of this histogram after a comparison with the previous one.
    ///
    /// A known hint does not change. Without a previous histogram the hint remains unknown.
    public func resolvedHint(after previous: Histogram?) -> ResetHint {
        guard resetHint == .unknown, let previous else { return resetHint }
        return isReset(after: previous) ? .reset : .notReset
    }

    /// Whether any bucket of one sign has decreased, at this histogram's resolution.
    private func hasLost(
        _ buckets: Buckets,
        since previous: Buckets,
        of owner: Histogram
    ) -> Bool {
        let isPlain = schema == owner.schema && zeroThreshold == 0
        if isPlain, buckets.indexes == previous.indexes {
            for position in buckets.counts.indices
            where buckets.counts[position] < previous.counts[position] {
                return true
            }
            return false
        }
        var current = BucketCursor(buckets, from: schema, to: schema, above: zeroThreshold)
        var older = BucketCursor(previous, from: owner.schema, to: schema, above: zeroThreshold)
        var now = current.next()
        while let then = older.next() {
            while let bucket = now, bucket.index < then.index { now = current.next() }
            if let bucket = now, bucket.index == then.index {
                if bucket.count < then.count { return true }
            } else if then.count != 0 {
                return true
            }
        }
        return false
    }

    private func hasLostCustomBuckets(since previous: Histogram) -> Bool {
        if customBounds == previous.customBounds {
            return hasLost(positive, since: previous.positive, of: previous)
        }
        let common = CustomBoundsMapping.common(customBounds, previous.customBounds)
        let now = CustomBoundsMapping(from: customBounds, to: common).mapped(positive)
        let then = CustomBoundsMapping(from: previous.customBounds, to: common)
            .mapped(previous.positive)
        return hasLost(now, since: then, of: previous)
    }
}

/// Reads the buckets of one sign in ascending order, merged to a lower resolution.
private struct BucketCursor {
    private let buckets: Histogram.Buckets
    private let steps: Int
    private var position = 0

    /// - Parameter threshold: Buckets that end at or below it are skipped.
    init(_ buckets: Histogram.Buckets, from schema: Int8, to target: Int8, above threshold: Double)
    {
        self.buckets = buckets
        steps = max(0, Int(schema) - Int(target))
        guard threshold > 0, target != Histogram.customSchema else { return }
        while position < buckets.indexes.count,
            BucketBounds.upper(Int(index(at: position)), schema: target) <= threshold
        {
            position += 1
        }
    }

    mutating func next() -> (index: Int32, count: Double)? {
        guard position < buckets.indexes.count else { return nil }
        let index = index(at: position)
        var count = buckets.counts[position]
        position += 1
        while position < buckets.indexes.count, self.index(at: position) == index {
            count += buckets.counts[position]
            position += 1
        }
        return (index, count)
    }

    private func index(at position: Int) -> Int32 {
        BucketBounds.lowered(buckets.indexes[position], by: steps)
    }
}
