package import MetricsModel

/// Decodes the chunks of Prometheus, from blocks or from remote read.
package enum ChunkDecoder {
    /// Appends the samples of a chunk that lie in a range.
    ///
    /// The new samples are in time order, but are not merged with the existing `samples`: use `SampleMerge` for several
    /// chunks.
    ///
    /// - Parameter bytes: The chunk's data, without length, encoding and checksum.
    /// - Throws: An error with an offset in `bytes`; the samples are then unchanged.
    package static func decode(
        bytes: UnsafeRawBufferPointer,
        encoding: UInt8,
        within range: TimeRange = .all,
        into samples: inout SampleColumns
    ) throws(PrometheusFormatError) {
        guard let known = ChunkEncoding(rawValue: encoding) else {
            let reason =
                encoding == aggregateEncoding
                ? "the chunk has downsampled data of Thanos"
                : "chunk encoding \(encoding) is unknown"
            throw PrometheusFormatError(reason, offset: 0)
        }
        let (floats, histograms) = (samples.timestamps.count, samples.histograms.timestamps.count)
        do {
            switch known {
            case .xor: try FloatChunks.decodeXOR(bytes, within: range, into: &samples)
            case .xor2: try FloatChunks.decodeXOR2(bytes, within: range, into: &samples)
            case .histogram, .floatHistogram, .histogramWithStart, .floatHistogramWithStart:
                var decoder = try HistogramChunkDecoder(bytes, encoding: known)
                try decoder.decode(within: range, into: &samples.histograms)
            }
        } catch {
            samples.truncate(floats: floats, histograms: histograms)
            throw error
        }
    }

    private static let aggregateEncoding: UInt8 = 0xff
}
