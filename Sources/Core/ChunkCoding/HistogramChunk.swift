public import MetricsModel

/// Encodes and decodes chunks of histograms.
///
/// A chunk is self-contained, and blocks store its bytes unchanged.
public enum HistogramChunk {
    /// Appends the chunk to `out`.
    ///
    /// - Parameter starts: The start timestamp of each histogram, or 0 if it is unknown. The span may be empty if all
    ///   are unknown.
    /// - Precondition: There are as many histograms as timestamps, at least one, and they fit into
    ///   ``HistogramColumn/Capacity``; timestamps strictly increase.
    public static func encode(
        timestamps: Span<Int64>,
        histograms: ArraySlice<Histogram>,
        starts: Span<Int64>,
        into out: inout [UInt8]
    ) {
        precondition(timestamps.count == histograms.count, "a histogram for every timestamp")
        precondition(timestamps.count > 0, "a chunk has samples")
        ChunkParts.encode(
            .histograms,
            timestamps: timestamps,
            starts: starts.hasStarts ? starts : starts.extracting(first: 0),
            into: &out
        )
        HistogramColumn.encode(histograms, into: &out)
    }

    /// Appends the chunk's samples to the columns.
    ///
    /// After an error the columns are unchanged.
    ///
    /// - Parameters:
    ///   - bytes: The whole chunk and nothing after it. Not trusted.
    ///   - maximumCount: The maximum number of samples; a chunk with more is rejected before memory is allocated.
    public static func decode(
        _ bytes: Span<UInt8>,
        maximumCount: Int,
        into out: inout HistogramColumns
    ) throws(ChunkError) {
        let parts = try ChunkParts(bytes, kind: .histograms, maximumCount: maximumCount)
        let first = out.timestamps.count
        let firstStart = out.startTimestamps.count
        do throws(ChunkError) {
            try parts.decodeTimes(bytes, into: &out.timestamps, &out.startTimestamps)
            try HistogramColumn.decode(
                bytes.extracting(parts.samples),
                count: parts.count,
                into: &out.values
            )
        } catch {
            out.timestamps.removeLast(out.timestamps.count - first)
            out.startTimestamps.removeLast(out.startTimestamps.count - firstStart)
            throw error
        }
        out.fillStarts()
    }

    /// Decodes a chunk, but appends only the wanted samples and the samples around possible counter resets.
    ///
    /// Each run of skipped samples is recorded in `omitted`. After an error the columns may be inconsistent and must be
    /// discarded.
    ///
    /// - Parameter wanted: Given the chunk's timestamps, returns the index ranges to keep. They must include the first
    ///   and the last sample.
    /// - Returns: The number of samples in the chunk.
    package static func summarize(
        _ bytes: Span<UInt8>,
        maximumCount: Int,
        into out: inout HistogramColumns,
        _ omitted: inout [OmittedSamples],
        wanted: (UnsafeBufferPointer<Int64>) -> [Range<Int>]
    ) throws(ChunkError) -> Int {
        let parts = try ChunkParts(bytes, kind: .histograms, maximumCount: maximumCount)
        let first = out.timestamps.count
        try parts.decodeTimes(bytes, into: &out.timestamps, &out.startTimestamps)
        guard parts.count > 0 else { return 0 }
        out.fillStarts()
        let hasStarts = !out.startTimestamps.isEmpty
        var kept: KeptRows? = out.timestamps.withUnsafeBufferPointer {
            KeptRows(wanted(UnsafeBufferPointer(rebasing: $0[first...])), count: parts.count)
        }
        if hasStarts {
            kept?.keep {
                $0 > 0 && out.startTimestamps[first + $0] != out.startTimestamps[first + $0 - 1]
            }
        }
        try HistogramColumn.decode(
            bytes.extracting(parts.samples),
            count: parts.count,
            keeping: &kept,
            into: &out.values
        )
        var previous = 0
        for row in 1..<parts.count where kept?[row] == true {
            if row > previous + 1 {
                omitted.append(
                    OmittedSamples(
                        after: out.timestamps[first + previous],
                        count: row - previous - 1
                    )
                )
            }
            previous = row
        }
        kept?.filter(&out.timestamps)
        if hasStarts { kept?.filter(&out.startTimestamps) }
        return parts.count
    }
}

extension Span<Int64> {
    /// Whether any start timestamp is known.
    var hasStarts: Bool {
        for index in indices where self[index] != 0 { return true }
        return false
    }
}
