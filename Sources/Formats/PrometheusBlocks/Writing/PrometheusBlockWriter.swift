package import ChunkCoding
package import MetricsModel

/// Writes the files of one Prometheus block, keeping its labels in memory but streaming its chunks.
package struct PrometheusBlockWriter {
    /// Appends bytes to a file, whose path is relative to the block's folder, such as `chunks/000001`.
    package typealias Output = (_ file: String, _ bytes: [UInt8]) throws -> Void

    private let id: ULID
    private let output: Output
    private let maximumFileSize: Int
    private var index: IndexWriter
    private var chunkFile = Self.chunkFile(0)
    private var chunkFileNumber = 0
    private var range = TimeRange(start: 0, end: 0)
    private var chunkCount = 0
    private var floatCount = 0
    private var histogramCount = 0

    /// Writes a block.
    ///
    /// - Parameters:
    ///   - series: The labels of all series, sorted and distinct; there must be at least one series.
    ///   - maximumFileSize: The maximum size in bytes of a file with more than one chunk; by default as in Prometheus.
    ///   - chunks: Returns the chunks of the series at an index: at least one, in order of time, without overlaps.
    /// - Throws: ``BlockTooLarge``, or the error of a closure.
    package static func write(
        _ id: ULID,
        series: [Labels],
        maximumFileSize: Int = 512 << 20,
        chunks: (Int) throws -> [PrometheusChunk],
        to output: Output
    ) throws {
        precondition(zip(series, series.dropFirst()).allSatisfy(<), "series are not sorted")
        try withoutActuallyEscaping(output) { output in
            var writer = Self(
                id: id,
                output: output,
                maximumFileSize: maximumFileSize,
                index: try IndexWriter(series: series)
            )
            for (number, labels) in series.enumerated() {
                let entries = try chunks(number).map { try writer.add($0) }
                try writer.index.add(labels, entries, to: output)
            }
            try writer.finish(seriesCount: series.count)
        }
    }

    private init(id: ULID, output: @escaping Output, maximumFileSize: Int, index: IndexWriter) {
        self.id = id
        self.output = output
        self.maximumFileSize = maximumFileSize
        self.index = index
    }

    private mutating func add(_ chunk: PrometheusChunk) throws -> IndexWriter.ChunkEntry {
        // A chunk needs up to 10 extra bytes: 5 for its length, 1 for its encoding and 4 for its checksum.
        if chunkCount > 0, chunkFile.position + chunk.bytes.count + 10 > maximumFileSize {
            try chunkFile.flush(to: output)
            chunkFileNumber += 1
            chunkFile = Self.chunkFile(chunkFileNumber)
        }
        let reference = UInt64(chunkFileNumber) << 32 | UInt64(chunkFile.position)
        chunkFile.pending.appendVarint(UInt64(chunk.bytes.count))
        chunkFile.append(checked: [chunk.encoding.rawValue] + chunk.bytes)
        try chunkFile.flushIfFull(to: output)
        chunkCount += 1
        if chunk.encoding.hasHistograms {
            histogramCount += chunk.count
        } else {
            floatCount += chunk.count
        }
        range = range.union(TimeRange(start: chunk.minTime, end: chunk.maxTime &+ 1))
        return .init(minTime: chunk.minTime, maxTime: chunk.maxTime, reference: reference)
    }

    /// Writes the remaining files, with `meta.json` last, because readers treat a block without it as unfinished.
    private mutating func finish(seriesCount: Int) throws {
        try chunkFile.flush(to: output)
        try index.finish(to: output)
        var tombstones = BlockFileWriter(PrometheusBlockLayout.tombstonesFile)
        tombstones.pending.appendBigEndian(PrometheusBlockLayout.tombstonesMagic)
        tombstones.pending.append(1)
        tombstones.append(checked: [])
        try tombstones.flush(to: output)
        let meta = """
            {
              "ulid": "\(id)",
              "minTime": \(range.start),
              "maxTime": \(range.end),
              "stats": {
                "numSamples": \(floatCount + histogramCount),
                "numFloatSamples": \(floatCount),
                "numHistogramSamples": \(histogramCount),
                "numSeries": \(seriesCount),
                "numChunks": \(chunkCount)
              },
              "compaction": {"level": 1, "sources": ["\(id)"]},
              "version": 1
            }

            """
        try output(PrometheusBlockLayout.metaFile, Array(meta.utf8))
    }

    private static func chunkFile(_ number: Int) -> BlockFileWriter {
        var file = BlockFileWriter(PrometheusBlockLayout.chunkFile(number: number))
        file.pending.appendBigEndian(PrometheusBlockLayout.chunksMagic)
        file.pending += [1, 0, 0, 0]
        return file
    }
}
