internal import MetricsModel

/// Points as native histograms.
extension DataPoint {
    /// The zero threshold that Prometheus gives every exponential histogram, regardless of the data point's own.
    private static var zeroThreshold: Double { 1e-128 }
    private static var schemas: ClosedRange<Int> { -4...8 }

    /// Converts an exponential histogram to a native histogram, merging buckets that are finer than the finest schema.
    func exponentialHistogram() throws(Fault) -> Histogram {
        guard !isStale else { return .staleMarker }
        guard scale >= Self.schemas.lowerBound else { throw .refused(.scaleTooLow(scale)) }
        try checkCount(of: positive.counts, and: negative.counts)
        let schema = min(scale, Self.schemas.upperBound)
        return try Self.checkingSize(
            Histogram(
                schema: Int8(schema),
                zeroThreshold: Self.zeroThreshold,
                zeroCount: Double(zeroCount),
                count: Double(count),
                sum: sum ?? 0,
                positive: try positive.buckets(halvings: scale - schema),
                negative: try negative.buckets(halvings: scale - schema)
            )
        )
    }

    /// Converts a point with explicit bounds to a native histogram with custom buckets.
    func customHistogram() throws(Fault) -> Histogram {
        guard !isStale else { return .staleMarker }
        let customBounds = bounds.map(Double.init(bitPattern:))
        guard hasAscendingBounds, customBounds.allSatisfy(\.isFinite),
            counts.count <= bounds.count + 1
        else {
            throw .refused(.invalidBounds)
        }
        try checkCount(of: counts, and: [])
        return try Self.checkingSize(
            Histogram(
                schema: Histogram.customSchema,
                count: Double(count),
                sum: sum ?? 0,
                positive: Histogram.Buckets(
                    indexes: Array(0..<Int32(counts.count)),
                    counts: counts.map { Double($0) }
                ),
                customBounds: customBounds
            )
        )
    }

    var hasAscendingBounds: Bool {
        zip(bounds, bounds.dropFirst()).allSatisfy {
            Double(bitPattern: $0) < Double(bitPattern: $1)
        }
    }

    private func checkCount(of counts: [UInt64], and others: [UInt64]) throws(Fault) {
        let total = others.reduce(counts.reduce(UInt128(zeroCount)) { $0 + UInt128($1) }) {
            $0 + UInt128($1)
        }
        // The count may exceed the total of the buckets if the sum is NaN, because NaN observations are counted but are
        // in no bucket.
        guard total == count || (total < count && sum?.isNaN == true) else {
            throw .refused(.countDiffers(count: count, buckets: Double(total)))
        }
    }

    private static func checkingSize(_ histogram: Histogram) throws(Fault) -> Histogram {
        guard histogram.elementCount <= Histogram.maximumElementCount else {
            throw .refused(.tooManyBuckets(limit: Histogram.maximumElementCount))
        }
        return histogram
    }
}

extension DataPoint.Side {
    /// Returns the buckets from the first non-empty bucket to the last non-empty bucket.
    ///
    /// - Parameter halvings: How many times the resolution is halved by merging adjacent buckets.
    fileprivate func buckets(halvings: Int) throws(Fault) -> Histogram.Buckets {
        guard let first = counts.firstIndex(where: { $0 != 0 }),
            let last = counts.lastIndex(where: { $0 != 0 })
        else { return .none }
        // The bucket just above the value 1 has the index 0 in OpenTelemetry, and the index 1 in Prometheus.
        func index(_ position: Int) -> Int { (offset + position) >> halvings + 1 }
        guard let lowest = Int32(exactly: index(first)), let highest = Int32(exactly: index(last))
        else {
            throw .refused(.indexOutOfRange)
        }
        var merged = [Double](repeating: 0, count: Int(highest - lowest) + 1)
        for position in first...last {
            merged[index(position) - Int(lowest)] += Double(counts[position])
        }
        return Histogram.Buckets(indexes: Array(lowest...highest), counts: merged)
    }
}
