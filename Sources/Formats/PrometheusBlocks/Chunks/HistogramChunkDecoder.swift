internal import MetricsModel
internal import RemoteWrite

/// Decodes a chunk of native histograms, with integers or floats as counts.
///
/// The only counter reset hint that is kept is "gauge". The other hints describe a sample relative to the previous
/// sample. They can become wrong, because merging blocks or deleting samples can change which sample is the previous
/// one.
struct HistogramChunkDecoder {
    private var bits: BitReader
    private let sampleCount: Int
    private let hasFloats: Bool
    private var starts: StartTimestamps
    /// A histogram with the chunk's bucket layout and zero counts, used as the template for each sample.
    private var empty = Histogram()
    private var sum = XORValue()
    /// The decoder state for the count, the zero count, and the positive and negative buckets, in that order.
    ///
    /// A chunk uses either `integers` or `floats`.
    private var integers: [(value: Int64, step: Int64)] = []
    private var floats: [XORValue] = []

    /// The maximum number of buckets in all samples of a chunk.
    ///
    /// It bounds memory, because one encoded bit can expand to an eight-byte bucket count.
    static let maximumBucketCount = 1 << 23
    private static let firstBucket = 2

    init(_ bytes: UnsafeRawBufferPointer, encoding: ChunkEncoding) throws(PrometheusFormatError) {
        bits = BitReader(bytes)
        hasFloats = encoding == .floatHistogram || encoding == .floatHistogramWithStart
        let resetBits: UInt64
        if encoding == .histogram || encoding == .floatHistogram {
            sampleCount = Int(bits.read(16))
            resetBits = bits.read(8) >> 6
            starts = StartTimestamps(header: 0)
        } else {
            resetBits = bits.read(2)
            sampleCount = Int(bits.read(14))
            starts = StartTimestamps(header: bits.read(8))
        }
        try bits.check()
        guard sampleCount > 0 else { return }
        empty = try HistogramLayout(from: &bits).emptyHistogram(offset: 0)
        if resetBits == 0b11 { empty.resetHint = .gauge }
        let buckets = empty.positive.counts.count + empty.negative.counts.count
        guard buckets * sampleCount <= Self.maximumBucketCount else {
            throw bits.failure("the chunk has more than \(Self.maximumBucketCount) buckets")
        }
        if hasFloats {
            floats = Array(repeating: XORValue(), count: Self.firstBucket + buckets)
        } else {
            integers = Array(repeating: (0, 0), count: Self.firstBucket + buckets)
        }
    }

    mutating func decode(
        within range: TimeRange,
        into histograms: inout HistogramColumns
    ) throws(PrometheusFormatError) {
        var (time, step) = (Int64(0), Int64(0))
        for number in 0..<sampleCount {
            let previous = time
            if number == 0 {
                time = bits.variableSigned()
                readFirstCounts()
            } else {
                step &+= bits.variableSigned()
                time &+= step
                readChanges(0..<Self.firstBucket)
                sum.read(from: &bits)
                // Skip the buckets for a staleness marker, because none are encoded after its sum.
                if !isStale { readChanges(Self.firstBucket..<max(floats.count, integers.count)) }
            }
            starts.read(from: &bits, number: number, time: time, previousTime: previous)
            try bits.check()
            if number > 0, try !bits.isLater(time, than: previous) { continue }
            guard time >= range.start else { continue }
            guard time < range.end else { break }
            histograms.append(timestamp: time, value: histogram, start: starts.current)
        }
    }

    private var isStale: Bool { sum.pattern == StaleMarker.bits }

    private mutating func readFirstCounts() {
        if hasFloats {
            for index in 0..<Self.firstBucket { floats[index].pattern = bits.read(64) }
            sum.pattern = bits.read(64)
            for index in Self.firstBucket..<floats.count { floats[index].pattern = bits.read(64) }
        } else {
            for index in 0..<Self.firstBucket {
                integers[index].value = Int64(bitPattern: bits.variableUnsigned())
            }
            sum.pattern = bits.read(64)
            for index in Self.firstBucket..<integers.count {
                integers[index].value = bits.variableSigned()
            }
        }
    }

    private mutating func readChanges(_ indexes: Range<Int>) {
        if hasFloats {
            for index in indexes { floats[index].read(from: &bits) }
        } else {
            for index in indexes {
                integers[index].step &+= bits.variableSigned()
                integers[index].value &+= integers[index].step
            }
        }
    }

    /// The sample that was read last.
    private var histogram: Histogram {
        guard !isStale else { return .staleMarker }
        var histogram = empty
        histogram.sum = sum.value
        histogram.count = total(at: 0)
        histogram.zeroCount = total(at: 1)
        fill(&histogram.positive.counts, from: Self.firstBucket)
        fill(&histogram.negative.counts, from: Self.firstBucket + empty.positive.counts.count)
        histogram.reduceResolution()
        return histogram
    }

    private func total(at index: Int) -> Double {
        hasFloats ? floats[index].value : Double(UInt64(bitPattern: integers[index].value))
    }

    private func fill(_ counts: inout [Double], from first: Int) {
        if hasFloats {
            for index in counts.indices { counts[index] = floats[first + index].value }
        } else {
            // Each integer is the difference from the previous bucket's count.
            var count: Int64 = 0
            for index in counts.indices {
                count &+= integers[first + index].value
                counts[index] = Double(count)
            }
        }
    }
}
