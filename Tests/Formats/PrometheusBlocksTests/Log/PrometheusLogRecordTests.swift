import MetricsModel
import PrometheusBlocks
import TestSupport
import Testing

@Suite struct PrometheusLogRecordTests {
    private static func read(_ bytes: [UInt8]) throws -> PrometheusLogRecord {
        var record = PrometheusLogRecord()
        try bytes.withUnsafeBytes { try record.read($0) }
        return record
    }

    @Test(arguments: 0..<10 as Range<UInt64>)
    func `floats of any series and times return as they were written`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        func number() -> Int64 { Int64(bitPattern: random.next()) >> (random.next() % 64) }
        let samples = (0..<seed * 9).map { _ in (number(), number(), Double(number())) }
        let read = try Self.read(MadeUpLog.floats(samples)).floats
        #expect(read.map { Int64(bitPattern: $0.reference) } == samples.map(\.0))
        #expect(read.map(\.timestamp) == samples.map(\.1) && read.map(\.value) == samples.map(\.2))
    }

    @Test func `start timestamps are absent, repeated or relative to the first`() throws {
        let bytes = MadeUpLog.record(11) { record in
            for number in [7, 1000, 900] as [Int64] { record.signed(number) }
            record.fixed(1.0.bitPattern)
            for mark in [[1], [2, 10], [1], [0]] as [[UInt8]] {
                record.signed(1)
                record.signed(-3)
                record.bytes += mark
                record.fixed(2.0.bitPattern)
            }
        }
        let floats = try Self.read(bytes).floats
        #expect(floats.map(\.reference) == [7, 8, 9, 10, 11])
        #expect(floats.map(\.timestamp) == [1000, 997, 997, 997, 997])
        #expect(floats.map(\.start) == [900, 900, 905, 905, 0])
    }

    @Test func `a histogram has its buckets and its start`() throws {
        let entry = try #require(
            try Self.read(MadeUpLog.histogram(3, at: 50, start: 40)).histograms.first
        )
        #expect(entry.reference == 3 && entry.timestamp == 50 && entry.start == 40)
        let buckets = Histogram.Buckets(indexes: [1, 2, 3], counts: [2, 3, 1])
        #expect(
            entry.value
                == Histogram(
                    zeroThreshold: 0.5,
                    zeroCount: 4,
                    count: 10,
                    sum: 20,
                    positive: buckets
                )
        )
        #expect(throws: PrometheusFormatError.self) {
            try Self.read(MadeUpLog.histogram(3, at: 50, start: 40, schema: 300))
        }
    }

    @Test func `exemplars, metadata and deletions are read`() throws {
        let exemplars = try Self.read(MadeUpLog.exemplar(2, at: 5, 0.5, trace: "t")).exemplars
        #expect(
            exemplars.map(\.exemplar) == [
                Exemplar(labels: ["trace_id": "t"], timestamp: 5, value: 0.5)
            ]
        )
        let metadata = try Self.read(MadeUpLog.metadata(2, kind: 5, help: "h", unit: "u")).metadata
        #expect(
            metadata.map(\.metadata) == [
                MetricMetadata(name: "", kind: .summary, help: "h", unit: "u")
            ]
        )
        #expect(try Self.read(MadeUpLog.deletion(2, -4...9)).deletions.map(\.times) == [-4...9])
    }

    @Test func `a series with a label twice costs no other of its record`() throws {
        let bytes =
            MadeUpLog.series(1, [("a", "1"), ("a", "2")])
            + MadeUpLog.series(2, [("b", "1")]).dropFirst()
        let record = try Self.read(bytes)
        #expect(record.series.map(\.labels) == [["b": "1"]])
        #expect(record.refusal == #"a series has the label "a" twice"#)
    }

    @Test func `an unknown type is reported`() throws {
        #expect(try Self.read([99, 1, 2]).unknownType == 99)
    }
}
