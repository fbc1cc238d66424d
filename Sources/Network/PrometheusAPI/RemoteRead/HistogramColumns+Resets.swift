internal import MetricsModel

extension HistogramColumns {
    /// Appends an empty bucket to each histogram that ends before the last populated bucket of the previous histogram.
    ///
    /// Prometheus detects a counter reset by comparing the buckets of consecutive histograms. If the previous histogram
    /// has buckets beyond the end of the new histogram, Prometheus checks only the first of those buckets. If that
    /// bucket is empty, Prometheus misses the reset, although a later bucket has lost its count. The appended bucket
    /// makes the comparison reach the last populated bucket. Prometheus' own storage pads histograms in the same way.
    ///
    /// - Parameter check: Called after every 1024 histograms.
    mutating func exposeResets(check: () throws -> Void) rethrows {
        for index in values.indices.dropFirst() {
            if index.isMultiple(of: 1024) { try check() }
            let (last, next) = (values[index - 1], values[index])
            // Skip gauges and stale markers. Also skip a histogram with a higher schema or different bounds than the
            // previous one, because such a change already signals a reset.
            guard next.resetHint != .gauge, !next.isStaleMarker, next.schema <= last.schema,
                next.usesCustomBounds == last.usesCustomBounds,
                next.customBounds == last.customBounds
            else { continue }
            let shift = Int(last.schema) - Int(next.schema)
            values[index].positive = next.positive.reaching(last.positive, shift: shift)
            values[index].negative = next.negative.reaching(last.negative, shift: shift)
        }
    }
}

extension Histogram.Buckets {
    /// These buckets, padded with an empty one if they end before the last populated bucket of `others`.
    ///
    /// - Parameter shift: The schema of `others` minus the schema of these buckets.
    fileprivate func reaching(_ others: Self, shift: Int) -> Self {
        guard let populated = others.counts.lastIndex(where: { $0 != 0 }) else { return self }
        let index = Int32(((Int64(others.indexes[populated]) - 1) >> shift) + 1)
        if let last = indexes.last, last >= index { return self }
        return Self(indexes: indexes + [index], counts: counts + [0])
    }
}
