internal import ChunkCoding
public import MetricsModel

/// Finds the times at which series have samples.
extension BlockSamples {
    /// Returns those of the given series that have samples in a time range.
    ///
    /// Timestamps that several series have in common are examined once.
    public func series(
        _ series: [BlockSeries],
        withSamplesIn range: TimeRange
    ) throws(BlockFormatError) -> [BlockSeries] {
        var verdicts: [Int: Bool] = [:]
        var kept: [BlockSeries] = []
        for one in series {
            var hasSamples = false
            if let first = one.timestampColumns.first {
                if let known = verdicts[first] {
                    hasSamples = known
                } else {
                    hasSamples = try hasFloats(one, in: range)
                    verdicts[first] = hasSamples
                }
            }
            if !hasSamples, !one.histogramChunks.isEmpty {
                var columns = HistogramColumns()
                try decodeHistograms(of: one, into: &columns) { histograms, _ in
                    hasSamples = hasSamples || histograms.timestamps.contains(where: range.contains)
                    histograms.removeAll()
                    return true
                } isCancelled: {
                    false
                }
            }
            if hasSamples { kept.append(one) }
        }
        return kept
    }

    private func hasFloats(
        _ series: BlockSeries,
        in range: TimeRange
    ) throws(BlockFormatError) -> Bool {
        var rest = series.floatCount
        var times: [Int64] = []
        for column in series.timestampColumns {
            let count = min(rest, BlockLayout.samplesPerColumn)
            let bytes = try timestamps.column(column)
            if let first = TimestampColumn.first(of: bytes.span), first >= range.start {
                return first < range.end
            }
            times.removeAll(keepingCapacity: true)
            try decodeTimestamps(column, count: count, into: &times)
            if times.contains(where: { range.contains($0) }) { return true }
            rest -= count
        }
        return false
    }

    /// The index and timestamp of the newest float in a time range.
    func newest(
        of floats: FloatPosition,
        in range: TimeRange,
        scratch: inout [Int64]
    ) throws(BlockFormatError) -> (index: Int, time: Int64)? {
        for (number, column) in floats.timestampColumns.enumerated().reversed() {
            let first = number * BlockLayout.samplesPerColumn
            let count = min(floats.count - first, BlockLayout.samplesPerColumn)
            scratch.removeAll(keepingCapacity: true)
            try decodeTimestamps(column, count: count, into: &scratch)
            let index = scratch.partitioningIndex { $0 >= range.end } - 1
            guard index >= 0 else { continue }
            return scratch[index] >= range.start ? (first + index, scratch[index]) : nil
        }
        return nil
    }

    /// Whether the float at an index is a staleness marker.
    func isMarker(
        _ index: Int,
        of floats: FloatPosition,
        scratch: inout [Double]
    ) throws(BlockFormatError) -> Bool {
        let (number, offset) = index.quotientAndRemainder(dividingBy: BlockLayout.samplesPerColumn)
        let bytes = try values.column(floats.firstValues + number)
        guard ValueColumn.mayHaveMarkers(bytes.span) else { return false }
        let count = min(floats.count - (index - offset), BlockLayout.samplesPerColumn)
        scratch.removeAll(keepingCapacity: true)
        try decodeValues(floats.firstValues + number, count: count, .all, into: &scratch)
        return StaleMarker.isMarker(scratch[offset])
    }
}
