public import MetricsModel

extension SampleColumns {
    /// Compresses the floats in an index range into one chunk.
    ///
    /// - Precondition: The range is not empty.
    public func floatChunk(_ part: Range<Int>) -> EncodedChunk {
        EncodedChunk(
            timestamps: timestamps.span.extracting(part),
            values: values.span.extracting(part),
            starts: startTimestamps.span.extracting(startTimestamps.isEmpty ? 0..<0 : part)
        )
    }

    /// Compresses the histograms in an index range, into several chunks if they have too many buckets for one.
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
