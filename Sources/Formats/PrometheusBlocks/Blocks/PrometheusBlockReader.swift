package import MetricsModel

/// Reads the samples of a block series by series, so that memory use does not depend on the block's size.
package struct PrometheusBlockReader {
    /// A series or a chunk that cannot be read.
    package struct Damage: Equatable {
        package let error: PrometheusFormatError
        /// The labels of the series; nil if its entry in the index is damaged.
        package let labels: Labels?
        package let chunk: IndexedSeries.Chunk?
    }

    private let index: IndexReader
    private let tombstones: Tombstones
    private var chunkFiles: ChunkFiles
    private var series = IndexedSeries()
    private var samples = SampleColumns()

    /// The number of buffered samples and histogram buckets at which the buffer is passed to the caller.
    ///
    /// A longer series is therefore delivered in several pieces.
    static let pieceSize = 1 << 18

    /// - Parameter openChunks: Opens the chunk file with the given zero-based number.
    /// - Throws: If the index or the tombstones are so damaged that no series of the block can be trusted.
    package init(
        index: any ByteSource,
        tombstones: (any ByteSource)?,
        openChunks: @escaping (Int) throws(PrometheusFormatError) -> any ByteSource
    ) throws(PrometheusFormatError) {
        self.index = try IndexReader(index)
        try self.index.loadSymbols()
        self.tombstones = try tombstones.map(Tombstones.init) ?? Tombstones()
        chunkFiles = ChunkFiles(open: openChunks)
    }

    package var seriesCount: Int { index.seriesCount }

    /// Calls `receive` with the samples of a series that lie in a range and are not deleted, if there are any.
    ///
    /// Chunks outside the range are not read. Samples are in the order of their chunks, which may overlap in blocks
    /// that some faulty versions have written.
    ///
    /// - Parameters:
    ///   - number: The position of the series in the index, below ``seriesCount``.
    ///   - report: Called for each damaged part that is skipped; the other chunks are still read.
    package mutating func read(
        _ number: Int,
        within range: TimeRange,
        where isWanted: (Labels) -> Bool = { _ in true },
        report: (Damage) -> Void,
        receive: (Labels, SampleColumns) throws -> Void
    ) rethrows {
        func touches(_ chunk: IndexedSeries.Chunk) -> Bool {
            chunk.maxTime >= range.start && chunk.minTime < range.end
        }
        let labels: Labels
        do {
            try index.read(number, into: &series)
            guard series.chunks.contains(where: touches) else { return }
            labels = try index.labels(of: series)
        } catch {
            return report(Damage(error: error, labels: nil, chunk: nil))
        }
        guard isWanted(labels) else { return }
        let deleted = tombstones.times(of: series.reference)
        samples.removeAll()
        var bucketCount = 0
        for chunk in series.chunks where touches(chunk) {
            let known = samples.histograms.values.count
            do {
                try chunkFiles.decode(chunk.reference, within: range, into: &samples)
            } catch {
                report(Damage(error: error, labels: labels, chunk: chunk))
            }
            for index in known..<samples.histograms.values.count {
                bucketCount += samples.histograms.values[index].elementCount
            }
            guard samples.count + bucketCount >= Self.pieceSize else { continue }
            try handOver(labels, without: deleted, to: receive)
            bucketCount = 0
        }
        try handOver(labels, without: deleted, to: receive)
    }

    private mutating func handOver(
        _ labels: Labels,
        without deleted: DeletedTimes?,
        to receive: (Labels, SampleColumns) throws -> Void
    ) rethrows {
        deleted?.remove(from: &samples)
        if !samples.isEmpty { try receive(labels, samples) }
        samples.removeAll()
    }
}
