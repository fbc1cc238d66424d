internal import MetricsModel
internal import RemoteWrite

extension ByteReader<PrometheusFormatError> {
    /// Reads a histogram in a record of the log.
    ///
    /// As in chunks, the only reset hint that is kept is "gauge".
    mutating func histogram(hasFloats: Bool) throws(PrometheusFormatError) -> Histogram {
        let isGauge = try byte() == Histogram.ResetHint.gauge.rawValue
        var layout = HistogramLayout()
        layout.schema = try signedVarint()
        layout.zeroThreshold = try double()
        let zeroCount = hasFloats ? try double() : Double(try varint())
        let count = hasFloats ? try double() : Double(try varint())
        let sum = try double()
        layout.positive = try spans()
        layout.negative = try spans()
        let positive = hasFloats ? try doubles() : try sumsOfDifferences()
        let negative = hasFloats ? try doubles() : try sumsOfDifferences()
        if layout.usesCustomBounds { layout.customBounds = try doubles() }
        guard positive.count == layout.positive.indexes.count,
            negative.count == layout.negative.indexes.count
        else { throw failure("the spans of a histogram do not match its buckets") }
        guard !StaleMarker.isMarker(sum) else { return .staleMarker }

        var histogram = try layout.emptyHistogram(offset: offset)
        histogram.resetHint = isGauge ? .gauge : .unknown
        (histogram.zeroCount, histogram.count, histogram.sum) = (zeroCount, count, sum)
        (histogram.positive.counts, histogram.negative.counts) = (positive, negative)
        histogram.reduceResolution()
        return histogram
    }

    private mutating func spans() throws(PrometheusFormatError) -> HistogramLayout.Side {
        var side = HistogramLayout.Side()
        for _ in 0..<(try listLength()) {
            guard side.addSpan(offset: try signedVarint(), length: try varint()) else {
                throw failure("a span of a histogram is not valid")
            }
        }
        return side
    }

    private mutating func doubles() throws(PrometheusFormatError) -> [Double] {
        try (0..<listLength()).map { _ throws(PrometheusFormatError) in try double() }
    }

    private mutating func sumsOfDifferences() throws(PrometheusFormatError) -> [Double] {
        var sum: Int64 = 0
        return try (0..<listLength()).map { _ throws(PrometheusFormatError) in
            sum &+= try signedVarint()
            return Double(sum)
        }
    }

    private mutating func listLength() throws(PrometheusFormatError) -> Int {
        let (length, limit) = (try count(of: "buckets"), HistogramLayout.maximumListLength)
        guard length <= limit else { throw failure("a histogram has more than \(limit) buckets") }
        return length
    }
}
