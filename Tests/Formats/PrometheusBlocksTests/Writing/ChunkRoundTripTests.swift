import ChunkCoding
import MetricsModel
import PrometheusBlocks
import TestSupport
import Testing

/// Checks the encoders of `ChunkCoding` against decoders that are known to read Prometheus' files correctly.
@Suite struct ChunkRoundTripTests {
    private static func samples(_ random: inout SeededGenerator) -> SampleColumns {
        func pick<Value>(_ values: [Value]) -> Value {
            values[Int.random(in: values.indices, using: &random)]
        }
        var samples = SampleColumns()
        var (time, start): (Int64, Int64) = (pick([-90_000, 1_700_000_000_000]), pick([0, 5]))
        let steps: [Int64] = pick([
            [15_000], [15_000, 15_000, 10_904, 19_096, 539_288, 1, 1 << 40],
        ])
        let (changes, kinds) = (pick([0, 1, 30]), pick([[0], [1], [0, 0, 0, 1]]))
        let indexes: [Int32] = pick([[0, 3], [0, 3], [.min, .max], [.max - 1, .max]])
        for number in 0..<pick([1, 2, 3, 250]) {
            if Int.random(in: 0..<30, using: &random) < changes {
                start = pick([0, time, time - 7])
            }
            time += pick(steps)
            if pick(kinds) == 0 {
                let value = pick([
                    1, 1, Double(number), -0.0, .random(in: 0...1, using: &random),
                    StaleMarker.value,
                ])
                samples.append(timestamp: time, value: value, start: start)
            } else {
                let buckets = Histogram.Buckets(
                    indexes: indexes,
                    counts: [1, Double(number % 130)]
                )
                var value = Histogram(count: Double(number % 130 + 1), positive: buckets)
                if changes == 1 { value.resetHint = .gauge }
                samples.histograms.append(
                    timestamp: time,
                    value: number == 140 ? .staleMarker : value,
                    start: start
                )
            }
        }
        return samples
    }

    @Test(arguments: [true, false])
    func `chunks keep every bit, and start timestamps if asked`(keepingStarts: Bool) throws {
        var random = SeededGenerator(seed: 9)
        var encodings: Set<UInt8> = []
        for _ in 0..<200 {
            var samples = Self.samples(&random)
            let chunks = PrometheusChunk.chunks(of: samples, keepingStarts: keepingStarts)
            var read = SampleColumns()
            for chunk in chunks {
                encodings.insert(chunk.encoding.rawValue)
                try chunk.bytes.withUnsafeBytes {
                    try ChunkDecoder.decode(
                        bytes: $0,
                        encoding: chunk.encoding.rawValue,
                        into: &read
                    )
                }
            }
            if !keepingStarts {
                (samples.startTimestamps, samples.histograms.startTimestamps) = ([], [])
            }
            #expect(chunks.reduce(0) { $0 + $1.count } == samples.count)
            #expect(read.timestamps == samples.timestamps)
            #expect(read.values.map(\.bitPattern) == samples.values.map(\.bitPattern))
            #expect(read.startTimestamps == samples.startTimestamps)
            #expect(read.histograms == samples.histograms)
        }
        #expect(encodings == (keepingStarts ? [1, 3, 4, 6] : [1, 3]))
    }
}
