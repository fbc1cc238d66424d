internal import CHashing
public import MetricsModel

/// A digest of one series' samples in a block.
///
/// If two replicas have equal digests for a series, they have the same samples of that series.
public struct SeriesDigest: Sendable, Hashable {
    public let fingerprint: Fingerprint
    /// The number of the series' samples, counting both floats and histograms.
    public let sampleCount: Int
    /// The checksum of the samples: ``checksum(timestamps:values:)`` for plain floats, otherwise ``checksum(of:)``.
    public let checksum: UInt64

    public init(fingerprint: Fingerprint, sampleCount: Int, checksum: UInt64) {
        self.fingerprint = fingerprint
        self.sampleCount = sampleCount
        self.checksum = checksum
    }

    /// The digest of samples that are not in a block yet.
    public init(fingerprint: Fingerprint, timestamps: Span<Int64>, values: Span<Double>) {
        self.init(
            fingerprint: fingerprint,
            sampleCount: timestamps.count,
            checksum: Self.checksum(timestamps: timestamps, values: values)
        )
    }

    /// The digest of samples of any kind that are not in a block yet.
    public init(fingerprint: Fingerprint, samples: SampleColumns) {
        self.init(
            fingerprint: fingerprint,
            sampleCount: samples.count,
            checksum: Self.checksum(of: samples)
        )
    }

    /// A checksum of samples of any kind.
    ///
    /// It does not depend on their encoding.
    ///
    /// For plain floats it equals ``checksum(timestamps:values:)``. Otherwise that checksum seeds an XXH3-64 over these
    /// 64-bit words:
    ///
    /// | Part | Words |
    /// | --- | --- |
    /// | Start timestamps of the floats | Their count (0 if all are unknown), then the timestamps |
    /// | Each histogram | Timestamp, start timestamp, schema and hint, zero threshold, zero count, count, sum, lists |
    ///
    /// Schema and hint share one word, `schema << 8 | hint`. The lists are the positive buckets, negative buckets and
    /// custom bounds, each preceded by its length.
    public static func checksum(of samples: SampleColumns) -> UInt64 {
        let floats = checksum(timestamps: samples.timestamps.span, values: samples.values.span)
        let hasStarts = samples.startTimestamps.contains { $0 != 0 }
        guard hasStarts || !samples.histograms.isEmpty else { return floats }
        var words: [Int64] = []
        if hasStarts {
            words.append(Int64(samples.startTimestamps.count))
            words.append(contentsOf: samples.startTimestamps)
        } else {
            words.append(0)
        }
        let histograms = samples.histograms
        for (index, histogram) in histograms.values.enumerated() {
            words.append(histograms.timestamps[index])
            let starts = histograms.startTimestamps
            words.append(starts.isEmpty ? 0 : starts[index])
            histogram.appendWords(to: &words)
        }
        return words.withUnsafeBytes {
            engram_xxh3_64_with_seed($0.baseAddress, $0.count, floats)
        }
    }

    /// A checksum of floats that does not depend on their encoding: XXH3-64 of the values' bits, seeded with
    /// the XXH3-64 of the timestamps.
    ///
    /// Timestamps and values are hashed as little-endian 64-bit words, as they are in memory.
    public static func checksum(timestamps: Span<Int64>, values: Span<Double>) -> UInt64 {
        let seed = timestamps.withUnsafeBytes { engram_xxh3_64($0.baseAddress, $0.count) }
        return values.withUnsafeBytes {
            engram_xxh3_64_with_seed($0.baseAddress, $0.count, seed)
        }
    }
}

extension Histogram {
    /// Appends all fields of the histogram as 64-bit words.
    ///
    /// Two different histograms never produce the same sequence of words.
    fileprivate func appendWords(to words: inout [Int64]) {
        words.append(Int64(schema) << 8 | Int64(resetHint.rawValue))
        for number in [zeroThreshold, zeroCount, count, sum] {
            words.append(Int64(bitPattern: number.bitPattern))
        }
        for buckets in [positive, negative] {
            words.append(Int64(buckets.indexes.count))
            for index in buckets.indexes { words.append(Int64(index)) }
            for count in buckets.counts { words.append(Int64(bitPattern: count.bitPattern)) }
        }
        words.append(Int64(customBounds.count))
        for bound in customBounds { words.append(Int64(bitPattern: bound.bitPattern)) }
    }
}
