package import MetricsModel

extension Histogram {
    /// The upper bound and the cumulative count of each bucket, ending with the +Inf bucket.
    ///
    /// Only for histograms with custom bounds.
    package var cumulativeCounts: [(bound: Double, count: Double)] {
        var total = 0.0
        var next = 0
        var result: [(bound: Double, count: Double)] = []
        for (index, bound) in customBounds.enumerated() {
            while next < positive.indexes.count, positive.indexes[next] <= index {
                total += positive.counts[next]
                next += 1
            }
            result.append((bound, total))
        }
        return result + [(.infinity, count)]
    }
}
