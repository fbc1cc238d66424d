internal import ChunkCoding
internal import MetricsModel

/// Decodes chunks that the head has encoded itself.
///
/// A failure to decode such a chunk can only be a bug, so the functions trap instead of throwing.
enum OwnChunks {
    /// Appends the samples of a chunk to the columns.
    static func decode(_ chunk: EncodedChunk, into samples: inout SampleColumns) {
        do throws(ChunkError) {
            try chunk.decode(maximumCount: chunk.count, into: &samples)
        } catch {
            preconditionFailure("a chunk in memory does not decode: \(error)")
        }
    }

    /// Replaces the contents of `samples` with the decoded samples of all chunks.
    ///
    /// The float samples and the histogram samples are each sorted by time, without duplicate timestamps.
    static func merge(_ chunks: [EncodedChunk], into samples: inout SampleColumns) {
        samples.removeAll()
        for chunk in chunks { decode(chunk, into: &samples) }
        sort(&samples)
    }

    /// Puts the samples of several chunks in order of time.
    static func sort(_ samples: inout SampleColumns) {
        if let order = ascendingOrder(of: samples.timestamps) {
            samples.timestamps = order.map { samples.timestamps[$0] }
            samples.values = order.map { samples.values[$0] }
            if !samples.startTimestamps.isEmpty {
                samples.startTimestamps = order.map { samples.startTimestamps[$0] }
            }
        }
        if let order = ascendingOrder(of: samples.histograms.timestamps) {
            samples.histograms.timestamps = order.map { samples.histograms.timestamps[$0] }
            samples.histograms.values = order.map { samples.histograms.values[$0] }
            if !samples.histograms.startTimestamps.isEmpty {
                samples.histograms.startTimestamps = order.map {
                    samples.histograms.startTimestamps[$0]
                }
            }
        }
    }

    /// The indexes of the timestamps in order of time, each timestamp once; nil if they already are in this
    /// order.
    private static func ascendingOrder(of timestamps: [Int64]) -> [Int]? {
        let isSorted = timestamps.indices.dropFirst().allSatisfy {
            timestamps[$0 - 1] < timestamps[$0]
        }
        guard !isSorted else { return nil }
        // Samples with equal timestamps stay in the order of their chunks. It does not matter which of them is kept,
        // because they have the same value.
        let sorted = timestamps.indices.sorted { (timestamps[$0], $0) < (timestamps[$1], $1) }
        var order: [Int] = []
        order.reserveCapacity(sorted.count)
        for index in sorted where order.last.map({ timestamps[$0] < timestamps[index] }) ?? true {
            order.append(index)
        }
        return order
    }
}
