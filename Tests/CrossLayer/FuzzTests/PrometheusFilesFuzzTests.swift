import ChunkCoding
import MetricsModel
import PrometheusBlocks
import TestSupport
import Testing

/// Damages the files of Prometheus.
///
/// Damaged chunks and records are also passed directly to their decoders, so that no checksum rejects them first.
@Suite struct PrometheusFilesFuzzTests {
    private struct MemoryFile: ByteSource {
        let name = "file"
        let bytes: [UInt8]

        var size: Int { bytes.count }

        func read(at offset: Int, into memory: UnsafeMutableRawBufferPointer) {
            memory.copyBytes(from: bytes[offset..<offset + memory.count])
        }
    }

    private static let records = [
        MadeUpLog.series(1, [("b", "1"), ("a", "2")]), MadeUpLog.floats([(1, 5, 1), (2, 9, 2)]),
        MadeUpLog.deletion(1, 3...4), MadeUpLog.exemplar(1, at: 5, 1, trace: "t"),
        MadeUpLog.metadata(1, kind: 1, help: "h", unit: "u"),
        MadeUpLog.histogram(1, at: 9, start: 2),
        MadeUpLog.histogram(1, at: 9, start: 2, schema: 12),
    ]

    @Test func `damaged chunks give ascending samples that can be stored, or none`() {
        var samples = SampleColumns()
        for number in 0..<20 as Range<Int64> {
            let buckets = Histogram.Buckets(indexes: [0, 2], counts: [1, Double(number)])
            samples.append(timestamp: number * number, value: Double(number) / 3)
            let histogram =
                number < 10
                ? Histogram(positive: buckets, negative: buckets)
                : Histogram(
                    schema: Histogram.customSchema,
                    positive: buckets,
                    customBounds: [1, 2]
                )
            samples.histograms.append(timestamp: 1000 + number, value: histogram)
        }
        let corpus = PrometheusChunk.chunks(of: samples).map(\.bytes)
        let (total, accepted) = FuzzRun.run(
            "prometheus-chunk",
            seed: 41,
            cases: 2000,
            corpus: corpus
        ) { bytes in
            ChunkEncoding.allCases.count { encoding in
                var read = SampleColumns()
                let result: Void? = try? bytes.withUnsafeBytes {
                    try ChunkDecoder.decode(bytes: $0, encoding: encoding.rawValue, into: &read)
                }
                let times = read.timestamps + read.histograms.timestamps
                let isStorable = read.histograms.values.allSatisfy { $0.isStorable }
                #expect(zip(times, times.dropFirst()).allSatisfy { $0 < $1 })
                #expect(isStorable && (result != nil || read.isEmpty))
                return result != nil
            } > 0
        }
        #expect(accepted > 0 && accepted < total)
    }

    @Test(arguments: [1, 2] as [UInt8])
    func `a damaged index gives only samples of its block`(version: UInt8) {
        let block = MadeUpBlock(
            (1...3).map {
                .init([("a", "\($0)")], [.init(at: 1, Double($0)), .init(at: 2, Double($0))])
            },
            version: version
        )
        let (total, accepted) = FuzzRun.run(
            "prometheus-index-\(version)",
            seed: 42,
            cases: 1000,
            corpus: [block.index]
        ) { bytes in
            let opened = try? PrometheusBlockReader(
                index: MemoryFile(bytes: bytes),
                tombstones: nil
            ) { _ in
                MemoryFile(bytes: block.chunkFiles[0])
            }
            guard var reader = opened else { return false }
            for number in 0..<reader.seriesCount {
                reader.read(number, within: .all) { _ in
                    true
                } report: { _ in
                } receive: { labels, samples in
                    #expect(samples.values.allSatisfy { labels == ["a": "\(Int($0))"] })
                }
            }
            return true
        }
        #expect(accepted > 0 && accepted < total)
    }

    @Test func `damaged records give valid labels and histograms, or are refused`() {
        var record = PrometheusLogRecord()
        var type: UInt8 = 0
        let (total, accepted) = FuzzRun.run(
            "prometheus-record",
            seed: 43,
            cases: 6000,
            corpus: Self.records
        ) { bytes in
            type = (type + 1) % 28
            let bytes = type < 14 ? [type] + bytes.dropFirst() : bytes
            guard (try? bytes.withUnsafeBytes { try record.read($0) }) != nil else { return false }
            #expect(record.series.allSatisfy { (try? Labels(validating: $0.labels.key)) != nil })
            #expect(record.histograms.allSatisfy { $0.value.isStorable })
            return true
        }
        #expect(accepted > 0 && accepted < total)
    }

    @Test func `a damaged segment of the log is read to its end`() {
        let corpus = ([0, 8, 16] as [UInt8]).map { MadeUpLog.segment(Self.records, flags: $0) }
        let (total, accepted) = FuzzRun.run(
            "prometheus-segment",
            seed: 44,
            cases: 600,
            corpus: corpus
        ) { bytes in
            var reader = LogSegmentReader(MemoryFile(bytes: bytes), isNewest: true)
            var record = PrometheusLogRecord()
            var hasRecords = false
            for _ in 0...bytes.count {
                let result = try? reader.next(into: &record)
                if result == false { return hasRecords }
                if result == true { hasRecords = true }
            }
            Issue.record("the reader does not advance")
            return false
        }
        #expect(accepted > 0 && accepted < total)
    }

    @Test func `a damaged meta file gives valid labels, or is refused`() {
        let json =
            #"{"version":1,"ulid":"A","minTime":1,"maxTime":2,"thanos":{"labels":{"a":"b","c":""}}}"#
        let (total, accepted) = FuzzRun.run(
            "prometheus-meta",
            seed: 45,
            cases: 2000,
            corpus: [Array(json.utf8)]
        ) {
            guard let meta = try? BlockMeta(json: $0) else { return false }
            #expect(
                (try? Labels(validating: meta.externalLabels.key)) != nil && !meta.sources.isEmpty
            )
            return true
        }
        #expect(accepted > 0 && accepted < total)
    }
}
