internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Reads series that ingesters have in memory.
extension FetchedSeries {
    /// Reads only the values of a series, provided that one ingester holds the whole series and its chunks are in time
    /// order.
    func readValues(
        _ index: Int,
        into values: inout [Double],
        _ times: inout [UInt8],
        accept: (_ values: [Double], _ times: [UInt8]) -> Bool
    ) throws -> Bool {
        let parts = range(of: index)
        let place = Int(self.parts[parts.lowerBound].place) - stored.count
        guard parts.count == 1, place >= 0, keepsAllSamples else { return false }
        values.removeAll(keepingCapacity: true)
        times.removeAll(keepingCapacity: true)
        let page = recentItems[place]
        var cursor = try page.chunks(at: Int(self.parts[parts.lowerBound].index))
        var newest = Int64.min
        while let chunk = try page.next(&cursor) {
            guard chunk.maxTime >= range.start, chunk.minTime < range.end else { continue }
            guard chunk.minTime > newest,
                try Self.decodeValues(of: page.view(of: chunk), into: &values, &times)
            else { return false }
            // Leave a series with too many samples to the general read path. That path charges the decoded samples to
            // the memory account, which this method does not do.
            guard values.count <= Self.maximumSamplesPerChunk / 8 else { return false }
            newest = chunk.maxTime
        }
        return accept(values, times)
    }

    /// Whether all samples are kept: no deletion or retention rule applies, and `oldest` is nil or before the requested
    /// range.
    private var keepsAllSamples: Bool {
        rules.isEmpty && (oldest.map { $0 < range.start } ?? true)
    }

    /// Decodes a series' samples from one page of an ingester's response, and adds them to `merge`.
    func decodeRecent(
        _ page: Int,
        _ index: Int,
        _ needed: NeededValues,
        into merge: inout SampleMerge,
        _ size: inout DecodedSize
    ) throws {
        let page = recentItems[page]
        var cursor = try page.chunks(at: index)
        var (newest, overlapCount, rest) = (Int64.min, 0, BalancedMerge())
        while let chunk = try page.next(&cursor) {
            guard chunk.maxTime >= range.start, chunk.minTime < range.end else { continue }
            if chunk.minTime <= newest { overlapCount += 1 }
            newest = max(newest, chunk.maxTime)
            var bytes = 0
            if overlapCount <= Self.fewOverlaps {
                try merge.add { bytes = try Self.decode(page.view(of: chunk), needed, into: &$0) }
            } else {
                var samples = SampleColumns()
                // The size is doubled because a merge copies the samples.
                bytes = try 2 * Self.decode(page.view(of: chunk), needed, into: &samples)
                rest.add(samples)
            }
            try size.grow(by: bytes, in: memory)
        }
        guard overlapCount > Self.fewOverlaps else { return }
        let samples = rest.finish()
        merge.add { $0.append(samples) }
    }

    /// The maximum number of overlapping (out-of-order) chunks of a series that are merged one by one.
    ///
    /// If there are more, the remaining chunks of the series are merged with `BalancedMerge`.
    private static let fewOverlaps = 4

    /// The maximum number of samples in a chunk, far more than Engram writes.
    ///
    /// A chunk with more is damaged.
    private static let maximumSamplesPerChunk = 1 << 20

    /// - Returns: The bytes of the decoded samples.
    private static func decode(
        _ chunk: ChunkView,
        _ needed: NeededValues,
        into columns: inout SampleColumns
    ) throws -> Int {
        let (floats, histograms) = (columns.timestamps.count, columns.histograms.timestamps.count)
        try naming { () throws(ChunkError) in
            try chunk.decode(
                maximumCount: maximumSamplesPerChunk,
                needed: needed,
                into: &columns
            )
        }
        let size = SampleColumns.floatSize * (columns.timestamps.count - floats)
        return columns.histograms.isEmpty
            ? size : size + columns.histograms.memorySize(from: histograms)
    }

    private static func decodeValues(
        of chunk: ChunkView,
        into values: inout [Double],
        _ times: inout [UInt8]
    ) throws -> Bool {
        try naming { () throws(ChunkError) in
            try chunk.decodeValues(
                maximumCount: maximumSamplesPerChunk,
                into: &values,
                &times
            )
        }
    }

    private static func naming<Value>(_ body: () throws(ChunkError) -> Value) throws -> Value {
        do throws(ChunkError) {
            return try body()
        } catch {
            throw QueryError.damaged("a chunk from an ingester cannot be read: \(error)")
        }
    }
}
