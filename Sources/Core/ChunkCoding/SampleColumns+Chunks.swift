public import MetricsModel

extension SampleColumns {
    /// Compresses some of the floats.
    ///
    /// - Precondition: The range is not empty.
    public func floatChunk(_ part: Range<Int>) -> EncodedChunk {
        EncodedChunk(
            timestamps: timestamps.span.extracting(part),
            values: values.span.extracting(part),
            starts: startTimestamps.span.extracting(startTimestamps.isEmpty ? 0..<0 : part)
        )
    }

    /// Compresses some of the histograms; those with many buckets become several chunks.
    public func appendHistogramChunks(_ part: Range<Int>, to chunks: inout [EncodedChunk]) {
        var start = part.lowerBound
        while start < part.upperBound {
            var capacity = HistogramColumn.Capacity(maximumCount: part.count)
            var end = start
            while end < part.upperBound, capacity.add(histograms.values[end]) { end += 1 }
            let starts = histograms.startTimestamps
            chunks.append(
                EncodedChunk(
                    timestamps: histograms.timestamps.span.extracting(start..<end),
                    histograms: histograms.values[start..<end],
                    starts: starts.span.extracting(starts.isEmpty ? 0..<0 : start..<end)
                )
            )
            start = end
        }
    }
}
