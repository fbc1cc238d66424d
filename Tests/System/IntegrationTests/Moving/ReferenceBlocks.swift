import Foundation
import ProcessSupport
import TestSupport

/// A folder of blocks that a real Prometheus wrote, with the samples that it finds in them.
struct ReferenceBlocks {
    /// The samples of each label set as text: a time with either a float value or the count and sum of a histogram.
    typealias Samples = [[String: String]: [String]]

    let path: String
    /// Without staleness markers, which no query shows.
    let samples: Samples

    static var areThere: Bool { FileManager.default.fileExists(atPath: folder("")) }

    init(_ name: String, externalLabels: [String: String] = [:]) throws {
        path = Self.folder(name)
        var samples: Samples = [:]
        let text = try Command.run([
            "/bin/sh", "-c", "gzip -dc \"$0\"", path + "/expected.jsonl.gz",
        ])
        for line in text.utf8.split(separator: 0x0A) {
            let series = try JSONDecoder().decode(Expected.self, from: Data(line))
            let floats = (series.samples ?? []).filter { $0.value != "stale" }
                .map { Self.text($0.time, [$0.value]) }
            let histograms = (series.histograms ?? []).filter {
                $0.stale != true && $0.sum != "stale"
            }
            .map { Self.text($0.t, [$0.count ?? "0", $0.sum ?? "0"]) }
            guard !(floats + histograms).isEmpty else { continue }
            samples[series.labels.merging(externalLabels) { $1 }] = floats + histograms
        }
        self.samples = samples
    }

    /// All samples of the year 2026 that a server has.
    ///
    /// It asks for one metric at a time, because a debug build needs 12 s of CPU to encode all histograms.
    static func samples(of client: QueryClient) throws -> Samples {
        let answer = try client.get(
            "/api/v1/label/__name__/values",
            [("start", "2026-01-01T00:00:00Z")]
        )
        guard answer.status == 200 else { throw TestSupportError(answer.text) }
        return try JSONDecoder().decode(Names.self, from: Data(answer.body)).data.reduce(into: [:])
        { all, name in
            all.merge(try samples(ofMetric: name, client)) { $1 }
        }
    }

    private static func samples(ofMetric name: String, _ client: QueryClient) throws -> Samples {
        let query = [("query", "{__name__=`\(name)`}[365d]"), ("time", "2027-01-01T00:00:00Z")]
        let answer = try client.get("/api/v1/query", query)
        guard answer.status == 200 else { throw TestSupportError(answer.text) }
        var samples: Samples = [:]
        for series in try JSONDecoder().decode(Answer.self, from: Data(answer.body)).data.result {
            samples[series.metric] =
                (series.values ?? []).map { text(($0.time * 1000).rounded(), [$0.value]) }
                + (series.histograms ?? []).map {
                    text(($0.time * 1000).rounded(), [$0.value.count, $0.value.sum])
                }
        }
        return samples
    }

    /// Returns the label sets of the series whose samples differ between these blocks and `other`.
    func differences(to other: Samples) -> [[String: String]] {
        Set(samples.keys).union(other.keys).filter { samples[$0] != other[$0] }.map(\.self)
    }

    private static func folder(_ name: String) -> String {
        Checkout.file("../shared/tsdb/\(name)").path
    }

    private static func text(_ time: Double, _ numbers: [String]) -> String {
        "\(time) \(numbers.map { Double($0)?.description ?? $0 })"
    }

    private struct Point<Value: Decodable>: Decodable {
        let time: Double
        let value: Value

        init(from decoder: any Decoder) throws {
            var pair = try decoder.unkeyedContainer()
            time = try pair.decode(Double.self)
            value = try pair.decode(Value.self)
        }
    }

    private struct Expected: Decodable {
        struct Histogram: Decodable {
            let t: Double
            let count: String?
            let sum: String?
            let stale: Bool?
        }

        let labels: [String: String]
        let samples: [Point<String>]?
        let histograms: [Histogram]?
    }

    private struct Names: Decodable {
        let data: [String]
    }

    private struct Answer: Decodable {
        struct Histogram: Decodable {
            let count: String
            let sum: String
        }

        struct Series: Decodable {
            let metric: [String: String]
            let values: [Point<String>]?
            let histograms: [Point<Histogram>]?
        }

        struct Result: Decodable {
            let result: [Series]
        }

        let data: Result
    }
}
