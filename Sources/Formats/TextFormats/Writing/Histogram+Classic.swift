package import MetricsModel

extension Histogram {
    /// The upper bounds of the buckets, +Inf last, each with the number of observations up to it.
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
