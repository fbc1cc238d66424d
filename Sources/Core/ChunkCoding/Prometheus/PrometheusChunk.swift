package import MetricsModel

/// A chunk in the storage format of Prometheus, for clients that request samples in that format.
///
/// The page "Chunks disk format" of the Prometheus storage documentation describes the format.
package struct PrometheusChunk: Sendable, Equatable {
    /// The chunk encodings, numbered as in Prometheus.
    package enum Encoding: UInt8, Sendable {
        case floats = 1
        case floatHistograms = 3
        /// Floats in the XOR2 encoding.
        ///
        /// This encoding and `floatHistogramsWithStarts` need a Prometheus version that supports start timestamps.
        case floatsWithStarts = 4
        case floatHistogramsWithStarts = 6

        package var hasHistograms: Bool {
            self == .floatHistograms || self == .floatHistogramsWithStarts
        }
    }

    package let encoding: Encoding
    /// The first and the last timestamp, in milliseconds.
    package let minTime: Int64
    package let maxTime: Int64
    package let bytes: [UInt8]

    /// The number of samples.
    package var count: Int { Int(bytes[0] & 0x3f) << 8 | Int(bytes[1]) }

    /// The maximum number of samples in a chunk, which is the usual chunk length in Prometheus.
    package static let maximumCount = 120
    private static let chunksPerCheck = 64

    /// Encodes the samples of a series as chunks, in order of time.
    ///
    /// - Parameter keepingStarts: Whether to preserve start timestamps by using the chunk encodings that support them.
    ///   If false, start timestamps are dropped.
    package static func chunks(
        of samples: SampleColumns,
        keepingStarts: Bool = false
    ) -> [PrometheusChunk] {
        chunks(of: samples, keepingStarts: keepingStarts, check: {})
    }

    /// Encodes a series like ``chunks(of:keepingStarts:)``, and calls `check` regularly if the series is long.
    package static func chunks(
        of samples: SampleColumns,
        keepingStarts: Bool,
        check: () throws -> Void
    ) rethrows -> [PrometheusChunk] {
        var samples = samples
        if !keepingStarts {
            samples.startTimestamps = []
            samples.histograms.startTimestamps = []
        }
        var floats: [PrometheusChunk] = []
        floats.reserveCapacity((samples.timestamps.count + maximumCount - 1) / maximumCount)
        for start in stride(from: 0, to: samples.timestamps.count, by: maximumCount) {
            if start > 0, floats.count.isMultiple(of: chunksPerCheck) { try check() }
            let range = start..<min(start + maximumCount, samples.timestamps.count)
            floats.append(floatChunk(samples, range))
        }
        let histograms = try PrometheusHistograms.chunks(of: samples.histograms, check: check)
        guard !histograms.isEmpty else { return floats }
        return try interleaved(floats, histograms, samples, check: check)
    }

    /// Orders float and histogram chunks by time.
    ///
    /// If the floats and the histograms overlap in time, the samples are encoded again, and a new chunk starts wherever
    /// the sample kind changes.
    private static func interleaved(
        _ floats: [PrometheusChunk],
        _ histograms: [PrometheusChunk],
        _ samples: SampleColumns,
        check: () throws -> Void
    ) rethrows -> [PrometheusChunk] {
        guard let first = floats.first, let last = floats.last else { return histograms }
        guard
            histograms.contains(where: { $0.maxTime > first.minTime && $0.minTime < last.maxTime })
        else { return (floats + histograms).sorted { $0.minTime < $1.minTime } }
        var chunks: [PrometheusChunk] = []
        let (times, others) = (samples.timestamps, samples.histograms.timestamps)
        var (float, histogram) = (0, 0)
        var nextCheck = chunksPerCheck
        while float < times.count || histogram < others.count {
            if chunks.count >= nextCheck {
                try check()
                nextCheck = chunks.count + chunksPerCheck
            }
            let floatLimit = histogram < others.count ? others[histogram] : .max
            let floatEnd = times[float...].prefix(maximumCount).prefix { $0 <= floatLimit }.endIndex
            if floatEnd > float {
                chunks.append(floatChunk(samples, float..<floatEnd))
                float = floatEnd
                continue
            }
            let end = others[histogram...].prefix { float == times.count || $0 < times[float] }
                .endIndex
            let starts = samples.histograms.startTimestamps
            chunks += try PrometheusHistograms.chunks(
                of: HistogramColumns(
                    timestamps: Array(others[histogram..<end]),
                    values: Array(samples.histograms.values[histogram..<end]),
                    startTimestamps: starts.isEmpty ? [] : Array(starts[histogram..<end])
                ),
                check: check
            )
            histogram = end
        }
        return chunks
    }

    private static func floatChunk(_ samples: SampleColumns, _ range: Range<Int>) -> PrometheusChunk
    {
        guard let starts = StartFields(samples.startTimestamps, samples.timestamps, in: range)
        else {
            return PrometheusChunk(samples.timestamps[range], samples.values[range])
        }
        return XOR2Writer.chunk(samples, range, starts)
    }

    package init(encoding: Encoding, minTime: Int64, maxTime: Int64, bytes: [UInt8]) {
        self.encoding = encoding
        self.minTime = minTime
        self.maxTime = maxTime
        self.bytes = bytes
    }

    /// - Precondition: There are 1…``maximumCount`` samples.
    private init(_ timestamps: ArraySlice<Int64>, _ values: ArraySlice<Double>) {
        var bits = BitWriter(header: Self.count(timestamps.count))
        var time: Int64 = 0
        var step: Int64 = 0
        var difference = XORDifference(after: 0)
        for (number, (timestamp, value)) in zip(timestamps, values).enumerated() {
            var field: [UInt8] = []
            switch number {
            case 0:
                field.appendSignedVarint(timestamp)
                bits.write(bytes: field)
                bits.write(value)
                difference = XORDifference(after: value)
            case 1:
                step = timestamp &- time
                field.appendVarint(UInt64(bitPattern: step))
                bits.write(bytes: field)
                difference.write(value, to: &bits)
            default:
                let next = timestamp &- time
                Self.write(changeOfStep: next &- step, to: &bits)
                step = next
                difference.write(value, to: &bits)
            }
            time = timestamp
        }
        encoding = .floats
        minTime = timestamps.first ?? 0
        maxTime = time
        bytes = bits.finish()
    }

    private static func write(changeOfStep change: Int64, to bits: inout BitWriter) {
        guard change != 0 else { return bits.write(0, bits: 1) }
        let value = UInt64(bitPattern: change)
        for (prefix, width) in [(0b10, 14), (0b110, 17), (0b1110, 20)]
        where BitWriter.fits(change, bits: width) {
            bits.write(UInt64(prefix), bits: prefix.bitWidth - prefix.leadingZeroBitCount)
            return bits.write(value, bits: width)
        }
        bits.write(0b1111, bits: 4)
        bits.write(value, bits: 64)
    }

    /// Encodes the sample count with which each chunk begins.
    static func count(_ count: Int) -> [UInt8] {
        [UInt8(truncatingIfNeeded: count >> 8), UInt8(truncatingIfNeeded: count)]
    }
}
