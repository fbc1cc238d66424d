public import ChunkCoding
public import MetricsModel

/// One series in the result of a read.
public struct HeadSeries: Sendable, Equatable {
    public var labels: Labels
    /// The chunks, in order of their start.
    ///
    /// Chunks of out-of-order samples may overlap others, but no sample is in two chunks.
    public var chunks: [EncodedChunk]
}

/// The part of one series that a cut has set aside for flushing, limited to one window.
public struct CutSeries: Sendable, Equatable {
    public var labels: Labels
    public var fingerprint: Fingerprint
    /// The chunks, in order of their start; they may overlap.
    public var chunks: [EncodedChunk]
    /// Whether the series has further chunks in the window, which are read separately.
    package var isPart = false

    /// Decodes the chunks into `samples`.
    ///
    /// The float samples and the histogram samples are each sorted by time, without duplicate timestamps.
    ///
    /// - Parameter samples: The buffer to fill. It is emptied first, and its memory is reused.
    public func decode(into samples: inout SampleColumns) {
        OwnChunks.merge(chunks, into: &samples)
    }

    /// Decodes the first chunks into `samples`, up to a size limit, and removes them from `chunks`.
    ///
    /// The limit is needed because a few encoded bytes can expand to a megabyte.
    ///
    /// - Parameter size: No further chunk is decoded once the samples take this many bytes.
    package mutating func takeSamples(upTo size: Int, into samples: inout SampleColumns) {
        samples.removeAll()
        var (count, histogramSize) = (0, 0)
        while count < chunks.count,
            count == 0 || histogramSize + SampleColumns.floatSize * samples.timestamps.count < size
        {
            let start = samples.histograms.timestamps.count
            OwnChunks.decode(chunks[count], into: &samples)
            histogramSize += samples.histograms.memorySize(from: start)
            count += 1
        }
        chunks.removeFirst(count)
        OwnChunks.sort(&samples)
    }
}

/// The counts and the memory use of a head.
public struct HeadStatistics: Sendable, Equatable {
    /// Series in memory.
    public var seriesCount = 0
    /// Samples in memory, including those of pending cuts.
    public var sampleCount = 0
    /// Size of all tables, chunks and label strings, without the overhead of the allocator.
    public var approximateBytes = 0
    /// Series created since the start of the head.
    public var seriesCreatedTotal: UInt64 = 0
    /// Series that left memory since the start of the head.
    public var seriesRemovedTotal: UInt64 = 0
    /// Cuts that have begun but not finished.
    public var pendingCutCount = 0
}
