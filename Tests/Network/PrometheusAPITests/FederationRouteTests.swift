import ClusterInterface
import EmbeddedStorage
import Foundation
import HTTPTypes
import HummingbirdTesting
import MetricsModel
import NIOCore
import PromQL
import Querying
import RemoteWrite
import StorageSchema
import TestSupport
import Testing

@testable import PrometheusAPI

/// What another Prometheus gets when it scrapes `/federate`.
@Suite struct FederationRouteTests {
    private static let now = TestNode.now
    private static let series: [(Labels, [(Int64, Double)])] = [
        (["__name__": "up", "job": "b", "instance": "i"], [(now - 60_000, 0), (now - 1_500, 1)]),
        (["__name__": "up", "job": "a"], [(now - 1_500, 1_000_000)]),
        (["__name__": "workload:istio_requests", "path": "a\"\\\nb"], [(now, 0.5)]),
        (["__name__": "ended"], [(now - 60_000, 1), (now, StaleMarker.value)]),
        (["__name__": "old"], [(now - 300_001, 1)]),
        (["__name__": "http.requests", "status.code": "200"], [(now, 7)]),
    ]

    private func federate(
        _ query: String,
        accept: String? = nil,
        _ check: @Sendable @escaping (Client.Answer) throws -> Void
    ) async throws {
        try await TestNode().serve { client async throws in
            #expect(try await client.push(Self.series).status == 204)
            for prefix in Route.prefixes {
                let answer = try await client.send(.get, "\(prefix)/federate?\(query)") {
                    if let accept { $0[.accept] = accept }
                }
                #expect(answer.status == 200)
                try check(answer)
            }
        }
    }

    @Test func `routes without a query tell of lost samples`() async throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "engram-api-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let store = try EmbeddedStore(path: folder.appending(path: "engram.db").path)
        try await store.migrate()
        try await store.record(DataLoss(tenant: .anonymous, range: .all, cause: .logsLost))
        let losses = LossCopy(store: store, maximumAge: 0, revision: { 0 }, uptime: { 0 })
        let parts = TestNode().parts { $0.losses = losses }
        try await Client.serve(parts.routes) { client async throws in
            let answer = try await client.get("/federate?match[]=up")
            let warnings = answer.headers.filter { $0.name.canonicalName == "x-engram-warning" }
            #expect(answer.status == 200 && warnings.map { $0.value.contains("lost") } == [true])
            for path in ["metadata", "cardinality/bytes", "retention/dry_run"] {
                let answer = try await client.get("/api/v1/" + path)
                #expect(answer.status == 200 && answer.body.contains("lost"), "\(path)")
            }
        }
        await store.close()
    }

    @Test func `the newest samples are exposed as text, with their times`() async throws {
        try await federate(
            "match[]=up&match[]=%7B__name__=~%22workload:.*%7Cup%7Cold%7Cended%22%7D"
        ) {
            #expect(
                $0.body == """
                    # TYPE up untyped
                    up{instance="i",job="b"} 1 1699999998500
                    up{job="a",instance=""} 1e+06 1699999998500
                    # TYPE workload:istio_requests untyped
                    workload:istio_requests{path="a\\"\\\\\\nb",instance=""} 0.5 1700000000000

                    """
            )
            #expect($0.headers[.contentType]?.hasPrefix("text/plain; version=0.0.4") == true)
        }
    }

    @Test func `OpenMetrics has seconds and an end`() async throws {
        let accept =
            "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.2"
        try await federate("match[]=up%7Bjob=%22a%22%7D", accept: accept) {
            #expect(
                $0.body == """
                    # TYPE up unknown
                    up{job="a",instance=""} 1e+06 1699999998.500
                    # EOF

                    """
            )
            let type = $0.headers[.contentType] ?? ""
            #expect(type.hasPrefix("application/openmetrics-text; version=1.0.0"))
        }
    }

    @Test(arguments: [
        (nil, "http_requests{status_code=\"200\",instance=\"\"} 7"),
        (
            "text/plain;version=1.0.0;escaping=allow-utf-8",
            "{\"http.requests\",\"status.code\"=\"200\",instance=\"\"} 7"
        ),
    ])
    func `names with other characters are quoted if the client knows that`(
        accept: String?,
        line: String
    ) async throws {
        try await federate("match[]=%7B__name__=%22http.requests%22%7D", accept: accept) {
            #expect($0.body.contains(line), "\($0.body)")
        }
    }

    @Test func `without a match, the page is empty`() async throws {
        try await federate("") { #expect($0.body == "") }
        try await federate("match[]=nothing") { #expect($0.body == "") }
        try await TestNode().serve { client async throws in
            let answer = try await client.get("/federate?match[]=(")
            #expect(answer.status == 400 && answer.body.hasPrefix("invalid parameter"))
        }
    }

    private static func samples(_ values: [Histogram]) -> [NewestSample] {
        values.map {
            NewestSample(labels: ["__name__": "h", "a": "b"], timestamp: 5, value: .histogram($0))
        }
    }

    private static let native = Histogram(
        schema: 3,
        zeroThreshold: 0.5,
        zeroCount: 2,
        count: 14,
        sum: 6,
        positive: .init(indexes: [-2, -1, 3], counts: [3, 2, 6]),
        negative: .init(indexes: [1], counts: [1])
    )

    @Test func `a long answer is the same text with and without compression`() async throws {
        let count = Effort.quick(1100, thorough: 10_000)
        let series = (0..<count).map { number -> (Labels, [(Int64, Double)]) in
            let text = String(repeating: "x", count: 2_000_000 / count + 100)
            let labels: Labels = ["Zone": "\(number)", "__name__": "m\(number % 7)", "text": text]
            return (labels, [(Self.now, 1)])
        }
        try await TestNode().serve(maximumBodySize: 16 << 20) { client async throws in
            #expect(try await client.push(series).status == 204)
            let path = "/federate?match[]=%7B__name__=~%22m.%22%7D&match[]=m1"
            let plain = try await client.send(.get, path)
            let lines = plain.body.components(separatedBy: "\n").dropLast()
            #expect(lines.count == count + 7 && plain.body.utf8.count > 2 * ContentCoding.partSize)
            // The samples of a metric follow each other.
            #expect(lines.filter { $0.hasPrefix("# TYPE") }.count == 7)
            let answer = try await client.execute(path, .get, [.acceptEncoding: "gzip"], nil)
            #expect(answer.headers[.contentEncoding] == "gzip")
            let body = try #require(answer.body)
            let expanded = CompressionTests.expand(body, .gzip, size: plain.body.utf8.count)
            #expect(expanded == Array(plain.body.utf8))
        }
    }

    @Test func `histograms with custom bounds become classic ones, others need protobuf`() {
        var custom = Histogram(schema: Histogram.customSchema, count: 6, sum: 9)
        custom.customBounds = [0.5, 1, 10]
        custom.positive = .init(indexes: [0, 2, 3], counts: [1, 3, 2])
        var text = ExpositionText(ExpositionFormat(accept: []))
        for sample in Self.samples([Self.native, custom]) { text.add(sample) }
        text.finish()
        #expect(
            String(buffer: text.bytes) == """
                # TYPE h histogram
                h_bucket{a="b",le="0.5",instance=""} 1 5
                h_bucket{a="b",le="1",instance=""} 1 5
                h_bucket{a="b",le="10",instance=""} 4 5
                h_bucket{a="b",le="+Inf",instance=""} 6 5
                h_sum{a="b",instance=""} 9 5
                h_count{a="b",instance=""} 6 5

                """
        )
    }

    @Test(arguments: [(100, 0), (2000, 1)])
    func `a histogram is omitted if its buckets would repeat megabytes of labels`(
        boundCount: Int,
        omitted: Int
    ) {
        var custom = Histogram(schema: Histogram.customSchema)
        custom.customBounds = (0..<boundCount).map(Double.init)
        let labels: Labels = ["__name__": "h", "a": String(repeating: "x", count: 3000)]
        var text = ExpositionText(ExpositionFormat(accept: []))
        text.add(NewestSample(labels: labels, timestamp: 5, value: .histogram(custom)))
        #expect(text.omittedCount == omitted && (text.bytes.readableBytes == 0) == (omitted == 1))
    }

    @Test func `an omitted native histogram is a warning`() async throws {
        try await TestNode().serve { client async throws in
            var request = WireWriter()
            request.message(1) { series in
                series.message(1) { label in
                    label.message(1, Array("__name__".utf8))
                    label.message(2, Array("h".utf8))
                }
                series.histogram(Self.now, count: 1)
            }
            let body = ByteBuffer(bytes: request.compressed)
            let written = try await client.send(.post, "/api/v1/push", body: body) {
                $0[.contentType] = "application/x-protobuf"
                $0[.contentEncoding] = "snappy"
            }
            #expect(written.status == 204)
            #expect(try await client.push(Self.series).status == 204)
            let protobuf =
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited"
            for (name, accept, count) in [
                ("h", "text/plain", 1), ("up", "text/plain", 0), ("h", protobuf, 0),
            ] {
                let answer = try await client.send(.get, "/federate?match[]=\(name)") {
                    $0[.accept] = accept
                }
                let warnings = answer.headers.filter { $0.name.canonicalName == "x-engram-warning" }
                #expect(answer.status == 200 && warnings.count == count, "\(name) as \(accept)")
            }
        }
    }

    @Test func `protobuf has native histograms`() throws {
        let accept = """
            application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;\
            encoding=delimited;q=0.7,text/plain;q=0.5
            """
        let format = ExpositionFormat(accept: [accept])
        #expect(format.kind == .messages)
        var messages = ExpositionMessages()
        for sample in Self.samples([Self.native]) { messages.add(sample) }
        messages.finish()
        var family = MessageWriter()
        family.bytes(1, "h".utf8)
        family.varint(3, 4)
        family.message(4) { metric in
            metric.raw(Labels([("a", "b")]).key)
            metric.message(1) { $0.bytes(1, "instance".utf8) }
            metric.message(7) { histogram in
                histogram.double(4, 14)
                histogram.double(2, 6)
                histogram.signedVarint(5, 3)
                histogram.double(6, 0.5)
                histogram.double(8, 2)
                histogram.message(9) {
                    $0.signedVarint(1, 1)
                    $0.varint(2, 1)
                }
                histogram.double(11, 1)
                for (offset, length) in [(-2, 2), (3, 1)] as [(Int64, UInt64)] {
                    histogram.message(12) {
                        $0.signedVarint(1, offset)
                        $0.varint(2, length)
                    }
                }
                for count in [3.0, 2, 6] { histogram.double(14, count) }
            }
            metric.varint(6, 5)
        }
        #expect(
            Array(messages.bytes.readableBytesView) == [UInt8(family.bytes.count)] + family.bytes
        )
    }
}
