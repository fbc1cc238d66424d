import ChunkCoding
import MetricsModel
import PrometheusBlocks
import TestSupport
import Testing

@Suite struct ChunkDecoderTests {
    @Test(arguments: 0..<20 as Range<UInt64>)
    func `floats of any bits and steps return as they were written`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var written = SampleColumns()
        var time = Int64.random(in: -1 << 50...1 << 50, using: &random)
        for _ in 0..<Int.random(in: 1...300, using: &random) {
            let steps: [Int64] = [1, 8193, 15_000, 15_000, 65_537, 524_289, 1 << 40]
            time += steps.randomElement(using: &random) ?? 1
            let bits = (random.next() << (random.next() % 64)) >> (random.next() % 64)
            let values = [Double(bitPattern: bits), written.values.last ?? -0.0, StaleMarker.value]
            written.append(timestamp: time, value: values.randomElement(using: &random) ?? 0)
        }
        let read = try Self.decode(PrometheusChunk.chunks(of: written))
        #expect(read.timestamps == written.timestamps)
        #expect(read.values.map(\.bitPattern) == written.values.map(\.bitPattern))

        let range = TimeRange(start: written.timestamps[written.count / 3], end: time)
        let part = try Self.decode(PrometheusChunk.chunks(of: written), within: range)
        #expect(part.timestamps == written.timestamps.filter(range.contains))
    }

    @Test(arguments: 0..<10 as Range<UInt64>)
    func `histograms return as they were written`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var histogram =
            seed % 3 == 0
            ? Histogram(schema: Histogram.customSchema, customBounds: [-1.5, 0.005, 1e12])
            : Histogram(schema: Int8(seed) - 4, zeroThreshold: seed % 2 == 0 ? 0x1p-128 : 0.3)
        histogram.positive = .init(indexes: [0, 1, 3], counts: [0, 0, 0])
        if seed % 3 != 0 { histogram.negative = .init(indexes: [-700, 9000], counts: [1, 2]) }
        if seed % 4 == 1 { histogram.resetHint = .gauge }
        var written = SampleColumns()
        for number in 0..<150 as Range<Int64> {
            histogram.positive.counts[Int(number % 3)] += .random(in: 0...9, using: &random)
            histogram.count += 10
            histogram.sum = .random(in: -5...5, using: &random)
            let time = number * 15_000 + .random(in: 0...5000, using: &random)
            written.histograms.append(
                timestamp: time,
                value: number == 9 ? .staleMarker : histogram
            )
        }
        #expect(
            try Self.decode(PrometheusChunk.chunks(of: written)).histograms == written.histograms
        )
    }

    @Test func `values after a staleness marker of XOR2 refer to the one before it`() throws {
        let first =
            Self.field(3, 16) + "1 0000011" + "00010100" + Self.field(2.0.bitPattern, 64)
            + "00000100"
        let read = try Self.decode(4, first + "00001010 111" + "110 1111111111111 0")
        #expect(read.timestamps == [10, 20, 29])
        #expect(read.values.map(\.bitPattern) == [2, StaleMarker.value, 2].map(\.bitPattern))
        #expect(read.startTimestamps == [8, 8, 8])
    }

    @Test func `integer buckets are differences, and a reserved schema is lowered`() throws {
        // Schema 9, and one span of two buckets from index 1 on.
        let layout = "00000000 110 001001" + "10 001 10 010 10 001" + "0"
        let first = "10 011" + "10 101 0" + Self.field(1.0.bitPattern, 64) + "10 011 10 111"
        let second = "10 010" + "10 010 0 0" + "10 001 0"
        let read = try Self.decode(2, Self.field(2, 16) + "00000000" + layout + first + second)
        #expect(read.histograms.timestamps == [3, 5])
        #expect(
            read.histograms.values
                == [5.0, 7].map {
                    Histogram(
                        schema: 8,
                        count: $0,
                        sum: 1,
                        positive: .init(indexes: [1], counts: [$0])
                    )
                }
        )
    }

    @Test func `of two samples at one time the first counts, and an earlier one is damage`() throws
    {
        let first = Self.field(3, 16) + "00010100" + Self.field(0, 64)
        #expect(
            try Self.decode(1, first + "00000000 0" + "10 00000000000001 0").timestamps == [10, 11]
        )
        let error = #expect(throws: PrometheusFormatError.self) {
            try Self.decode(1, first + "00000000 0" + "10 11111111111111 0")
        }
        #expect(error?.reason == "the samples of the chunk are out of order")
    }

    @Test func `a chunk that is cut off adds nothing`() {
        let samples = SampleColumns(timestamps: [1, 20, 300], values: [0.1, 0.2, 0.7])
        let bytes = PrometheusChunk.chunks(of: samples)[0].bytes
        for size in 0..<bytes.count {
            var read = SampleColumns(timestamps: [0], values: [0])
            #expect(throws: PrometheusFormatError.self) {
                try bytes.prefix(size).withUnsafeBytes {
                    try ChunkDecoder.decode(bytes: $0, encoding: 1, into: &read)
                }
            }
            #expect(read.timestamps == [0] && read.values == [0])
        }
    }

    @Test func `a few bytes cannot stand for gigabytes of buckets`() {
        let layout = "00000000 0" + "10 001 111110" + Self.field(16_000, 18) + "0 0"
        let error = #expect(throws: PrometheusFormatError.self) {
            try Self.decode(2, Self.field(65_535, 16) + "00000000" + layout)
        }
        #expect(error?.reason == "the chunk has more than 8388608 buckets")
    }

    @Test(arguments: [
        (7, "chunk encoding 7 is unknown"), (255, "the chunk has downsampled data of Thanos"),
    ])
    func `other encodings are named`(encoding: UInt8, reason: String) {
        #expect(throws: PrometheusFormatError(reason, offset: 0)) { try Self.decode(encoding, "") }
    }

    private static func decode(
        _ chunks: [PrometheusChunk],
        within range: TimeRange = .all
    ) throws -> SampleColumns {
        var samples = SampleColumns()
        for chunk in chunks {
            try chunk.bytes.withUnsafeBytes {
                try ChunkDecoder.decode(
                    bytes: $0,
                    encoding: chunk.encoding.rawValue,
                    within: range,
                    into: &samples
                )
            }
        }
        return samples
    }

    /// - Parameter text: Ones and zeros; spaces are ignored.
    private static func decode(_ encoding: UInt8, _ text: String) throws -> SampleColumns {
        let bits = text.filter { $0 != " " }
        var bytes = [UInt8](repeating: 0, count: (bits.count + 7) / 8)
        for (index, bit) in bits.enumerated() where bit == "1" {
            bytes[index / 8] |= 0x80 >> (index % 8)
        }
        var samples = SampleColumns()
        try bytes.withUnsafeBytes {
            try ChunkDecoder.decode(bytes: $0, encoding: encoding, into: &samples)
        }
        return samples
    }

    private static func field(_ value: UInt64, _ width: Int) -> String {
        let digits = String(value, radix: 2)
        return String(repeating: "0", count: width - digits.count) + digits
    }
}
