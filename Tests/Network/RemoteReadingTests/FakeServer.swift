import ChunkCoding
import Foundation
import JSONCoding
import MetricsModel
import PromQL
import RemoteWrite

@testable import RemoteReading

/// A remote-read server whose behaviour a test can configure.
final class FakeServer: ReadTransport {
    let origin = "http://old:9090"
    var series: [Labels: SampleColumns]
    var prefix = ""
    /// Whether the server can stream chunks; if not, it answers with samples, as Cortex does.
    var streams = true
    var hasMarkedEnd = true
    /// Fixed response bodies, keyed by the part of the path after `/api/v1/`.
    var pages: [String: String] = [:]
    var maximumSeries = Int.max
    var maximumLength = Int64.max
    /// Whether a limit on series is hit in the middle of a stream, as in Mimir.
    var failsLate = false
    /// Can change the answer to each read, given the read's index; the initial probe request is not counted.
    var damage: (Int, inout Answer) -> Void = { _, _ in }
    private(set) var readCount = 0
    private(set) var pauses: [Duration] = []
    private(set) var retriedStatuses: [Int?] = []

    struct Answer {
        var status = 200
        var type = "application/json"
        var body: [UInt8]
        /// Whether the connection fails after the body.
        var breaks = false
        var retryAfter: Int?
    }

    struct Broken: Error {}

    static let day: Int64 = 86_400_000
    static let first = 20_000 * day

    init(_ series: [Labels: SampleColumns]) { self.series = series }

    /// Series of three metrics with a sample every ten minutes.
    convenience init(seriesCount: Int = 6, days: Int64 = 1) {
        let times = Array(stride(from: Self.first, to: Self.first + days * Self.day, by: 600_000))
        self.init(
            Dictionary(
                uniqueKeysWithValues: (0..<seriesCount).map { number in
                    (
                        ["__name__": "m\(number % 3)", "pod": "p-\(number)"],
                        SampleColumns(
                            timestamps: times,
                            values: times.map { Double($0 % 77 + Int64(number)) }
                        )
                    )
                }
            )
        )
    }

    func connect(path: String = "") async throws -> ReadServer {
        try await ReadServer(self, path: path) { pause, failure in
            self.pauses.append(pause)
            self.retriedStatuses.append(failure.status)
        }
    }

    func send(_ path: String, body: [UInt8]?) async throws -> ServerReply {
        let answer = try answer(path, body)
        var rest = answer.body[...]
        return ServerReply(
            status: answer.status,
            contentType: answer.type,
            hasMarkedEnd: hasMarkedEnd,
            retryAfter: answer.retryAfter
        ) {
            if rest.isEmpty, answer.breaks { throw Broken() }
            defer { rest = rest.dropFirst(700) }
            return rest.isEmpty ? nil : Array(rest.prefix(700))
        }
    }

    private func answer(_ path: String, _ body: [UInt8]?) throws -> Answer {
        let parts = path.split(separator: "?")
        let missing = Answer(status: 404, body: Array("404 page not found\n".utf8))
        guard parts[0].hasPrefix(prefix + "/api/v1/") else { return missing }
        let name = String(parts[0].dropFirst(prefix.count + 8))
        if let page = pages[name] { return Answer(body: Array(page.utf8)) }
        if let body {
            let request = try body.withUnsafeBytes { try ReadRequest(compressed: $0) }
            var answer = read(request)
            guard request.queries[0].end > 0 else { return answer }
            damage(readCount, &answer)
            readCount += 1
            return answer
        }
        guard name.hasPrefix("label") else { return missing }
        var parameters: [Substring: String] = [:]
        for pair in parts[1].split(separator: "&").map({ $0.split(separator: "=") }) {
            parameters[pair[0]] = pair[1].removingPercentEncoding
        }
        let times = ["start", "end"].map { Int64((Double(parameters[$0] ?? "") ?? 0) * 1000) }
        guard times[1] - times[0] <= maximumLength else { return tooLong }
        // Without a start time, Cortex asks only its ingesters, which have the last hours. To imitate that, start at
        // the newest sample.
        let start = times[0] > 0 ? times[0] : series.values.compactMap(\.timestamps.last).max() ?? 0
        let matchers = try parameters["match%5b%5d"].map { try Parser.parseSelector($0).matchers }
        let found = selected(
            matchers ?? [],
            TimeRange(start: min(start, times[1] + 1), end: times[1] + 1)
        )
        let texts = found.flatMap { $0.key.pairs }.compactMap {
            name == "labels" ? $0.name : name == "label/\($0.name)/values" ? $0.value : nil
        }
        let json: JSON = ["status": "success", "data": Set(texts).sorted()]
        return Answer(body: Array(json.text().utf8))
    }

    private var tooLong: Answer {
        Answer(status: 400, body: Array("the query time range exceeds the limit".utf8))
    }

    private func selected(
        _ matchers: [LabelMatcher],
        _ range: TimeRange
    ) -> [(key: Labels, value: SampleColumns)] {
        series.filter { matchers.allMatch($0.key) && $0.value.count(in: range) > 0 }.sorted {
            $0.key < $1.key
        }
    }

    /// Sends all samples of a series, as servers do whose chunks reach beyond the range.
    private func read(_ request: ReadRequest) -> Answer {
        let query = request.queries[0]
        guard query.end - query.start <= maximumLength else { return tooLong }
        let found = selected(query.matchers, TimeRange(start: query.start, end: query.end + 1))
        let limit = Array("the query exceeded the maximum number of series\n".utf8)
        guard found.count <= maximumSeries || failsLate else {
            return Answer(status: 422, body: limit)
        }
        guard streams, request.form == .streamedChunks else {
            let result = found.reversed().flatMap { RemoteReadMessages.series($0.key, $0.value) }
            let message = RemoteReadMessages.beginning(ofResultWith: result.count) + result
            return Answer(type: "application/x-protobuf", body: SnappyBlock.compress(message))
        }
        let frames = found.prefix(maximumSeries).flatMap { labels, samples in
            // Each frame has the same chunk twice, as if two replicas had returned it.
            PrometheusChunk.chunks(of: samples, keepingStarts: true).flatMap {
                let chunk = RemoteReadMessages.Chunk(
                    minTime: $0.minTime,
                    maxTime: $0.maxTime,
                    encoding: $0.encoding.rawValue,
                    bytes: $0.bytes
                )
                return RemoteReadMessages.frame(labels, [chunk, chunk], query: 0)
            }
        }
        return Answer(
            type: "application/x-streamed-protobuf; proto=prometheus.ChunkedReadResponse",
            body: frames + (found.count > maximumSeries ? limit : [])
        )
    }
}
