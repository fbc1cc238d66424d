internal import MetricsModel

/// Writes native histograms as Prometheus float histogram chunks.
///
/// A change of buckets or a counter reset starts a new chunk, because readers assume that a chunk contains neither.
enum PrometheusHistograms {
    /// - Parameter check: Called after every 1024 histograms.
    static func chunks(
        of columns: HistogramColumns,
        check: () throws -> Void
    ) rethrows -> [PrometheusChunk] {
        var chunks: [PrometheusChunk] = []
        var start = 0
        for index in columns.values.indices.dropFirst() {
            if index.isMultiple(of: 1024) { try check() }
            let isFull = index - start == PrometheusChunk.maximumCount
            if isFull || !columns.values[index].continues(columns.values[index - 1]) {
                chunks.append(chunk(columns, start..<index))
                start = index
            }
        }
        if start < columns.values.count {
            chunks.append(chunk(columns, start..<columns.values.count))
        }
        return chunks
    }

    private static func chunk(_ columns: HistogramColumns, _ range: Range<Int>) -> PrometheusChunk {
        let first = columns.values[range.lowerBound]
        let starts = StartFields(columns.startTimestamps, columns.timestamps, in: range)
        var header = PrometheusChunk.count(range.count) + [starts?.header ?? flags(first.resetHint)]
        // The third header byte normally holds the flags. If there are start timestamps, that byte holds
        // ``StartFields/header`` instead, and the flags move to the top two bits of the sample count.
        if starts != nil { header[0] |= flags(first.resetHint) }
        var bits = BitWriter(header: header)
        write(layoutOf: first, to: &bits)
        let start = columns.timestamps[range.lowerBound]
        bits.write(variable: start)
        let floats = first.floats
        for value in floats { bits.write(value) }
        starts?.write(range.lowerBound, to: &bits)
        var differences = floats.map(XORDifference.init(after:))
        var time = start
        var step: Int64 = 0
        for index in range.dropFirst() {
            let next = columns.timestamps[index] &- time
            bits.write(variable: next &- step)
            step = next
            time = columns.timestamps[index]
            for (number, value) in columns.values[index].floats.enumerated() {
                differences[number].write(value, to: &bits)
            }
            starts?.write(index, to: &bits)
        }
        return PrometheusChunk(
            encoding: starts == nil ? .floatHistograms : .floatHistogramsWithStarts,
            minTime: start,
            maxTime: time,
            bytes: bits.finish()
        )
    }

    /// Returns the flags byte, whose two highest bits hold the chunk's counter reset hint.
    private static func flags(_ hint: Histogram.ResetHint) -> UInt8 {
        switch hint {
        case .unknown: 0b0000_0000
        case .notReset: 0b0100_0000
        case .reset: 0b1000_0000
        case .gauge: 0b1100_0000
        }
    }

    private static func write(layoutOf histogram: Histogram, to bits: inout BitWriter) {
        write(zeroThreshold: histogram.zeroThreshold, to: &bits)
        bits.write(variable: Int64(histogram.schema))
        for buckets in [histogram.positive, histogram.negative] {
            let spans = buckets.spans
            bits.write(variable: UInt64(spans.count))
            for span in spans {
                bits.write(variable: UInt64(span.length))
                bits.write(variable: Int64(span.offset))
            }
        }
        guard histogram.usesCustomBounds else { return }
        bits.write(variable: UInt64(histogram.customBounds.count))
        for bound in histogram.customBounds { write(bound: bound, to: &bits) }
    }

    /// Writes the zero threshold, which takes a single byte if it is 0 or a common power of two.
    private static func write(zeroThreshold: Double, to bits: inout BitWriter) {
        if zeroThreshold == 0 { return bits.write(0, bits: 8) }
        if zeroThreshold.significand == 1, (-243...10).contains(zeroThreshold.exponent) {
            return bits.write(UInt64(zeroThreshold.exponent + 244), bits: 8)
        }
        bits.write(255, bits: 8)
        bits.write(zeroThreshold)
    }

    /// The maximum of `bound * 1000` that is encoded as an integer; larger bounds are written as floats.
    private static let maximumThousandths = 33_554_430.0

    private static func write(bound: Double, to bits: inout BitWriter) {
        let thousandths = (bound * 1000).rounded()
        guard thousandths >= 0, bound * 1000 >= 0, bound * 1000 <= maximumThousandths,
            thousandths / 1000 == bound
        else {
            bits.write(0, bits: 1)
            return bits.write(bound)
        }
        bits.write(variable: UInt64(thousandths) + 1)
    }
}

extension Histogram {
    /// The histogram's count, zero count, sum and bucket counts, in the order in which a chunk stores them.
    ///
    /// A staleness marker has no bucket counts.
    fileprivate var floats: [Double] {
        [count, zeroCount, sum] + positive.counts + negative.counts
    }

    /// Whether this histogram can follow `last` in the same chunk.
    fileprivate func continues(_ last: Histogram) -> Bool {
        guard hasLayout(of: last), !isStaleMarker, !last.isStaleMarker, resetHint != .reset,
            (resetHint == .gauge) == (last.resetHint == .gauge)
        else { return false }
        guard resetHint != .gauge else { return true }
        return count >= last.count && zeroCount >= last.zeroCount
            && zip(positive.counts, last.positive.counts).allSatisfy(>=)
            && zip(negative.counts, last.negative.counts).allSatisfy(>=)
    }
}
