import MetricsModel
import Testing

@testable import ChunkCoding

/// The expected bytes are from files that Prometheus 2.42 wrote for the same samples.
@Suite struct PrometheusChunkTests {
    private static func hexadecimal(_ bytes: [UInt8]) -> String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    @Test func `floats are written as Prometheus writes them`() throws {
        let steps: [Int64] = [
            0, 15000, 15000, 15000, 15001, 14999, 23000, 15000, 80000, 700_000, 15000, 15000, 1, 2,
            15000, 15000,
        ]
        var time: Int64 = 1_700_000_000_000
        let samples = SampleColumns(
            timestamps: steps.map { step in
                time += step
                return time
            },
            values: [
                1, 1, 2, 2.5, -2.5, 0, 1e300, 1e-300, .infinity,
                Double(bitPattern: 0x7ff8_0000_0000_0001), 3, 3, 0.1, 0.2, 0.300_000_000_000_000_04,
                7,
            ]
        )
        let chunks = PrometheusChunk.chunks(of: samples)
        #expect(chunks.count == 1)
        let chunk = try #require(chunks.first)
        #expect(chunk.encoding == .floats)
        #expect(chunk.minTime == 1_700_000_000_000 && chunk.maxTime == time)
        #expect(
            Self.hexadecimal(chunk.bytes)
                == "001080a0abfef9623ff000000000000098753097ffdb41c000e0077ffd80ec0067d070fbf8df90f2"
                + "2001d67a0c0c3fff928a234af886c5cfde8bf2ab70fe17c79acf800000000004baf0400200000000"
                + "00007fffffffffffd630e27fe00000000000026e2b4dfec666666666666a000600e0000000000001"
                + "8752d001aaaaaaaaaaaae5ff3cccccccccccd0"
        )
    }

    private static func histogram(
        _ count: Double,
        _ sum: Double,
        _ zeroCount: Double,
        _ positive: [Double],
        _ negative: Double
    ) -> Histogram {
        Histogram(
            schema: 3,
            zeroThreshold: 0.001,
            zeroCount: zeroCount,
            count: count,
            sum: sum,
            positive: .init(indexes: [-2, -1, 3], counts: positive),
            negative: .init(indexes: [1], counts: [negative])
        )
    }

    private static let start: Int64 = 1_798_056_900_000
    private static let histograms = HistogramColumns(
        timestamps: [0, 15_000, 30_000, 45_001, 60_000].map { start + $0 },
        values: [
            histogram(14.5, -2.5, 2, [3, 2, 6], 1.5), histogram(15.5, -1.5, 2, [3, 3, 6], 1.5),
            histogram(25.25, 10, 3, [4, 6, 10], 2.25), histogram(25.25, 10, 3, [4, 6, 10], 2.25),
            histogram(2e9, 12.5, 3, [5, 6, 1e9], 2.25),
        ]
    )

    @Test func `native histograms are written as Prometheus writes them`() throws {
        let chunks = PrometheusChunk.chunks(of: SampleColumns(histograms: Self.histograms))
        #expect(chunks.count == 1)
        let chunk = try #require(chunks.first)
        #expect(chunk.encoding == .floatHistograms)
        #expect(chunk.minTime == Self.start && chunk.maxTime == Self.start + 60_000)
        #expect(
            Self.hexadecimal(chunk.bytes)
                == "000500ff3f50624dd2f1a9fc9ca568ce318ff0000d152457ad020168000000000002000000000000"
                + "000600200000000000020040000000000002000000000000000200c0000000000001ffc000000000"
                + "0007c1d4c6e06c26fffdb018d63d9d80f01dffbeb0bd60f509f84efff6202d9d9f246b2b609bb41b"
                + "3b3e9cd650"
        )
    }

    @Test func `a chunk has 120 samples at most`() {
        let times = (0..<250).map { Int64($0) * 1000 }
        let chunks = PrometheusChunk.chunks(
            of: SampleColumns(timestamps: times, values: times.map(Double.init))
        )
        #expect(chunks.map { Int($0.bytes[1]) } == [120, 120, 10])
        #expect(chunks.map(\.minTime) == [0, 120_000, 240_000])
        #expect(chunks.map(\.maxTime) == [119_000, 239_000, 249_000])
    }

    @Test func `other buckets, smaller counts and staleness markers begin a chunk`() {
        let first = Self.histogram(14.5, 1, 2, [3, 2, 6], 1.5)
        let smaller = Self.histogram(14.5, 1, 2, [3, 1, 7], 1.5)
        var wider = smaller
        wider.positive = .init(indexes: [-2, -1, 4], counts: [3, 1, 7])
        let values = [first, smaller, wider, wider, .staleMarker, first]
        let samples = HistogramColumns(
            timestamps: values.indices.map { Int64($0) },
            values: values
        )
        let chunks = PrometheusChunk.chunks(of: SampleColumns(histograms: samples))
        #expect(chunks.map(\.minTime) == [0, 1, 2, 4, 5])
        #expect(chunks.map { Int($0.bytes[1]) } == [1, 1, 2, 1, 1])
    }

    @Test func `chunks of floats and of histograms do not overlap`() {
        let samples = SampleColumns(
            timestamps: [0, 1, 4, 7],
            values: [1, 2, 3, 4],
            histograms: HistogramColumns(
                timestamps: [2, 3, 5, 6],
                values: Array(repeating: Self.histograms.values[0], count: 4)
            )
        )
        let chunks = PrometheusChunk.chunks(of: samples)
        #expect(chunks.map(\.minTime) == [0, 2, 4, 5, 7])
        #expect(chunks.map(\.maxTime) == [1, 3, 4, 6, 7])
        #expect(
            chunks.map(\.encoding) == [
                .floats, .floatHistograms, .floats, .floatHistograms, .floats,
            ]
        )
    }

    @Test func `custom bounds are thousandths if possible`() throws {
        var histogram = Histogram(schema: Histogram.customSchema, count: 1, sum: 1)
        histogram.customBounds = [0.005, 0.1234]
        let samples = HistogramColumns(timestamps: [0], values: [histogram])
        let chunk = try #require(
            PrometheusChunk.chunks(of: SampleColumns(histograms: samples)).first
        )
        // The chunk begins with zero threshold 0, schema −53, no spans and the number of bounds. The bound 0.005 is
        // written as its number of thousandths plus one, which is 6. The bound 0.1234 is not a whole number of
        // thousandths, so it is written as a zero bit followed by the float.
        var expected = BitWriter(header: [0, 1, 0, 0])
        expected.write(0b1110_111001011, bits: 13)
        expected.write(0b00, bits: 2)
        expected.write(0b10_010, bits: 5)
        expected.write(0b10_110, bits: 5)
        expected.write(0, bits: 1)
        expected.write(0.1234)
        // The sample's timestamp, followed by its count, zero count and sum.
        expected.write(0, bits: 1)
        for value in [1.0, 0, 1] { expected.write(value) }
        #expect(chunk.bytes == expected.finish())
    }

    @Test func `a float and a histogram with the same timestamp are both written`() {
        var samples = SampleColumns(timestamps: [1, 2, 3], values: [1, 1, 1])
        samples.histograms = HistogramColumns(
            timestamps: [2],
            values: [Histogram()],
            startTimestamps: []
        )
        #expect(PrometheusChunk.chunks(of: samples).map(\.minTime) == [1, 2, 3])
    }
}
