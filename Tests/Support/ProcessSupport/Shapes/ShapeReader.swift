import Foundation
import RemoteWrite
import TestSupport
import Testing

/// Reads the data of a shape in every way, and compares the answers with the truth.
struct ShapeReader {
    let shape: ExtremeShape
    let engram: EngramProcess
    /// Where the samples are, for messages.
    let stage: String

    private var range: [(String, String)] {
        [("start", QueryClient.seconds(shape.start)), ("end", QueryClient.seconds(shape.now))]
    }

    func checkQueries() throws {
        let (selector, steps) = (shape.selector, shape.stepCount)
        try expect(shape.sampleCount, of: "sum(count_over_time(\(selector)[4d]))")
        try expect(shape.seriesCount, of: "count(count without (l0) (\(selector)))")
        let subquery = "[\(shape.subqueryRange)s:\(shape.subqueryRange / steps)s]"
        try expect(steps, of: "count_over_time((count(\(selector)) or vector(0))\(subquery))")
        for query in ["sum(rate(\(selector)[4d]))", "histogram_quantile(0.9, \(selector))"] {
            try ask("query_range", [("query", query), ("step", "1d")] + range)
        }
        try expect(shape.seriesCount, "\"metric\"", in: ask("query", [("query", selector)]))
        try ask("format_query", [("query", selector)])
        try ask("parse_query", [("query", selector)])
    }

    func checkLists() throws {
        let selected = [("match[]", shape.selector)] + range
        let counted = [("selector", shape.selector)] + range
        try expect(shape.seriesCount, "\"__name__\"", in: ask("series", selected))
        try expect(1, "\"__name__\"", in: ask("series", selected + [("limit", "1")]))
        try expect(1, "\"__name__\"", in: ask("labels", selected))
        try expect(1, "\"m\"", in: get("api/v1/label/__name__/values", range))
        try expect(1, "\"m\"", in: ask("search/metric_names", selected))
        try expect(1, "\"numSeries\":\(shape.seriesCount),", in: ask("status/tsdb", counted))
        try ask("cardinality/label_names", counted)
        try ask("cardinality/label_values", counted + [("label_names[]", "__name__")])
        try expect(shape.seriesCount, "\"__name__\"", in: ask("cardinality/active_series", counted))
        let preview = try ask(
            "admin/tsdb/delete_series",
            range + [("match[]", "m"), ("dry_run", "1")]
        )
        #expect(
            preview.text.contains(":\(shape.sampleCount),"),
            "\(shape.tenant) \(stage): \(preview.text)"
        )
        let exemplars = try ask("query_exemplars", [("query", shape.selector)] + range)
        try expect(shape.exemplarCount, "\"trace_id\"", in: exemplars)
        try expect(shape.metadataCount, "\"help\"", in: get("api/v1/metadata", []))
    }

    /// Checks both response types of remote read, and federation.
    func checkCopies() throws {
        for form in [0, 1] as [UInt64] {
            var message = MessageWriter()
            message.message(1) { query in
                query.varint(2, UInt64(shape.now))
                query.message(3) {
                    $0.bytes(2, "__name__".utf8)
                    $0.bytes(3, "m".utf8)
                }
            }
            message.varint(2, form)
            let body = SnappyBlock.compress(message.bytes)
            let answer = try send(.push(body, path: "/prometheus/api/v1/read"))
            // Only a lower bound holds: a streamed series may span frames, and the samples response is compressed.
            let least = form == 1 ? shape.seriesCount : 1
            #expect(Self.count("__name__", in: answer) >= least, "\(shape.tenant) \(stage)")
        }
        let protobuf =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited"
        let request = HTTPRequest.get("/prometheus/federate", [("match[]", "m")])
        try expect(shape.seriesCount, "\u{8}instance", in: send(request.with("Accept", protobuf)))
    }

    func checkExport() throws {
        let path = engram.folder.file("\(shape.tenant).json")
        let run = try CommandRun([
            "export", "--url", "http://127.0.0.1:\(engram.port)", "--tenant", shape.tenant,
            "--format", "json", "--output", path,
        ])
        try #require(run.status == 0, "\(shape.tenant): \(run.text)")
        let count = Self.count("\n", in: Array(try Data(contentsOf: URL(filePath: path))))
        #expect(count >= shape.seriesCount, "\(shape.tenant): \(run.text)")
    }

    /// Stores a rule that fires for each series.
    func storeRule() throws {
        var query = "last_over_time(\(shape.selector)[1d])"
        // With the labels or values of these shapes, the alerts would exceed a rule group's size limit for labels and
        // annotations. `count by (n)` keeps one small alert for each series.
        if [.histogramSeries, .sharedValues].contains(shape.dimension) {
            query = "count by (n) (\(query))"
        }
        let group = """
            {name: g, interval: 2s, rules: [{alert: A, expr: '\(query)',
              annotations: {text: '{{ $labels.n }} is {{ $value }}'}}]}
            """
        try send(.post("/prometheus/config/v1/rules/n", Array(group.utf8)))
    }

    /// Waits for the alerts of the rule, and removes it.
    func checkRule() throws {
        var state = ""
        try eventually(within: 120, "alerts of \(shape.tenant): \(state)") {
            state = try get("api/v1/rules", [("exclude_alerts", "true")]).text
            return state.contains("\"health\":\"ok\"") || state.contains("\"health\":\"err\"")
        }
        try #require(state.contains("\"health\":\"ok\""), "\(shape.tenant): \(state.suffix(600))")
        try expect(shape.seriesCount, "\"firing\"", in: get("api/v1/alerts", []))
        try send(HTTPRequest(method: "DELETE", target: "/prometheus/config/v1/rules/n"))
    }

    @discardableResult
    func send(_ request: HTTPRequest) throws -> HTTPAnswer {
        let answer = try engram.send(request.tenant(shape.tenant))
        try #require(
            answer.isSuccess,
            "\(shape.tenant) \(stage), \(request.target): \(answer.status) \(answer.text.prefix(600))"
        )
        return answer
    }

    private func get(_ path: String, _ parameters: [(String, String)]) throws -> HTTPAnswer {
        try send(.get("/prometheus/" + path, parameters))
    }

    /// Sends a form, which may be longer than a URL.
    @discardableResult
    private func ask(_ path: String, _ parameters: [(String, String)]) throws -> HTTPAnswer {
        let time = path == "query" ? [("time", QueryClient.seconds(shape.now))] : []
        let form = HTTPRequest.get("", parameters + time).target.utf8.dropFirst()
        return try send(
            .post("/prometheus/api/v1/" + path, Array(form))
                .with("Content-Type", "application/x-www-form-urlencoded")
        )
    }

    private func expect(_ value: Int, of query: String) throws {
        try expect(1, ",\"\(value)\"]", in: ask("query", [("query", query)]))
    }

    private func expect(_ count: Int, _ text: String, in answer: HTTPAnswer) throws {
        let found = Self.count(text, in: answer)
        #expect(found == count, "\(shape.tenant) \(stage), \(text): \(answer.text.prefix(300))")
    }

    private static func count(_ text: String, in answer: HTTPAnswer) -> Int {
        count(text, in: answer.body)
    }

    /// Searches with the C library, because answers have hundreds of megabytes and tests are not optimized.
    private static func count(_ text: String, in bytes: [UInt8]) -> Int {
        let text = Array(text.utf8)
        return bytes.withUnsafeBytes { bytes in
            guard var start = bytes.baseAddress, bytes.count >= text.count else { return 0 }
            let end = start + (bytes.count - text.count + 1)
            var count = 0
            while let found = memchr(start, Int32(text[0]), end - start) {
                if memcmp(found, text, text.count) == 0 { count += 1 }
                start = UnsafeRawPointer(found) + 1
            }
            return count
        }
    }
}
