import Foundation
import MetricsModel
import TestSupport
import Testing

@testable import StorageFixtures

/// Reads the folders of real servers, and compares with what Prometheus answers for them.
@Suite struct FolderCorpusTests {
    private static let corpus = Checkout.file("../shared/tsdb")

    @Test(
        .enabled(
            if: FileManager.default.fileExists(atPath: corpus.path),
            "../shared/tsdb is missing"
        ),
        arguments: [
            "compacted", "index-v1", "native-histograms", "openmetrics", "openmetrics-2.42",
            "out-of-order",
            "overlapping", "scraped", "scraped-start-timestamps", "start-timestamps",
            "stopped-server", "thanos",
            "tombstones",
        ]
    )
    func `a folder gives exactly the series and samples that Prometheus has`(name: String) throws {
        let folder = Self.corpus.appending(path: name)
        let content = try FolderContent(folder)
        #expect(content.failures == [] && content.notes == [])
        let lines = try Command.run([
            "gzip", "-dc", folder.appending(path: "expected.jsonl.gz").path,
        ])
        .utf8.split(separator: UInt8(ascii: "\n"))
        #expect(content.series.count == lines.count)
        let external: Labels =
            name == "thanos" ? ["cluster": "eu-1", "prometheus_replica": "a"] : .empty
        for line in lines {
            let expected = try JSONDecoder().decode(Line.self, from: Data(line))
            let labels = Labels(expected.labels.map { ($0.key, $0.value) })
            let read = try #require(
                content.series[.init(labels: labels, external: external)],
                "\(labels)"
            )
            let floats = read.timestamps.indices.map {
                Point(
                    time: read.timestamps[$0],
                    value: Number(read.values[$0]),
                    start: read.startTimestamps.isEmpty ? 0 : read.startTimestamps[$0]
                )
            }
            #expect(floats == expected.samples ?? [], "\(labels)")
            let histograms = expected.histograms ?? []
            try #require(read.histograms.timestamps == histograms.map(\.t), "\(labels)")
            let starts = read.histograms.startTimestamps
            #expect(
                (starts.isEmpty ? histograms.map { _ in 0 } : starts)
                    == histograms.map { $0.st ?? 0 },
                "\(labels)"
            )
            let wrong = zip(histograms, read.histograms.values).first { !$0.describes($1) }
            #expect(wrong == nil, "\(labels)")
        }
    }

    private struct Line: Decodable {
        let labels: [String: String]
        let samples: [Point]?
        let histograms: [Native]?
    }

    /// The bits of a float; all NaNs but the staleness marker are the same.
    fileprivate struct Number: Equatable {
        let bits: UInt64

        init(_ value: Double) {
            bits = (value.isNaN && !StaleMarker.isMarker(value) ? .nan : value).bitPattern
        }
    }

    fileprivate struct Point: Equatable {
        let time: Int64
        let value: Number
        let start: Int64
    }

    fileprivate struct Bucket: Equatable {
        let index: Int32
        let count: Number
    }

    private struct Native: Decodable {
        let t: Int64
        let st: Int64?
        let stale: Bool?
        let hint: String?
        let schema: Int8?
        let count, sum, threshold, zeroCount: Number?
        let bounds: [Number]?
        let positive, negative: [Bucket]?

        enum CodingKeys: String, CodingKey {
            case t, st, stale, hint, schema, count, sum, positive, negative
            case threshold = "zero_threshold"
            case zeroCount = "zero_count"
            case bounds = "custom_values"
        }

        func describes(_ histogram: Histogram) -> Bool {
            func filled(_ buckets: Histogram.Buckets) -> [Bucket] {
                zip(buckets.indexes, buckets.counts).filter { $1 != 0 }.map {
                    Bucket(index: $0, count: Number($1))
                }
            }
            guard stale != true else { return histogram.isStaleMarker }
            let numbers = [
                histogram.count, histogram.sum, histogram.zeroThreshold, histogram.zeroCount,
            ]
            return schema == histogram.schema
                && (hint == "gauge") == (histogram.resetHint == .gauge)
                && [count, sum, threshold, zeroCount].map { $0 ?? Number(0) }
                    == numbers.map { Number($0) }
                && bounds ?? [] == histogram.customBounds.map { Number($0) }
                && positive ?? [] == filled(histogram.positive)
                && negative ?? [] == filled(histogram.negative)
        }
    }
}

extension FolderCorpusTests.Number: Decodable {
    init(from decoder: any Decoder) throws {
        let text = try String(from: decoder)
        guard let value = text == "stale" ? StaleMarker.value : Double(text) else {
            throw TestSupportError("\(text) is not a number")
        }
        self.init(value)
    }
}

extension FolderCorpusTests.Point: Decodable {
    init(from decoder: any Decoder) throws {
        var list = try decoder.unkeyedContainer()
        time = try list.decode(Int64.self)
        value = try list.decode(FolderCorpusTests.Number.self)
        start = try list.decodeIfPresent(Int64.self) ?? 0
    }
}

extension FolderCorpusTests.Bucket: Decodable {
    init(from decoder: any Decoder) throws {
        var list = try decoder.unkeyedContainer()
        index = try list.decode(Int32.self)
        count = try list.decode(FolderCorpusTests.Number.self)
    }
}
