import HTTPTypes
import Ingestion
import MetricsModel
import NIOCore
import RemoteWrite
import Testing

@testable import PrometheusAPI

/// Checks that every kind of read works for the most extreme bucket indexes that a write accepts.
@Suite struct ExtremeHistogramTests {
    private static let queries = [
        "h[1m]", "rate(h[1m])", "irate(h[1m])", "resets(h[1m])", "changes(h[1m])",
        "avg_over_time(h[1m])",
        "sum(h)", "h - h offset 1s", "h * 2", "histogram_quantile(0.5, h)",
        "histogram_fraction(-1, 1, h)", "histogram_stddev(h)", "count_values('v', h)",
    ]

    @Test(
        arguments: [[.max], [.min], [.min, .max], [-2, .max - 1, .max]] as [[Int32]],
        [-4, 8] as [Int64]
    )
    func `a histogram with extreme indexes is read from memory and from a block`(
        indexes: [Int32],
        schema: Int64
    ) async throws {
        let node = TestNode()
        try await node.serve { client async throws in
            let write = try await client.send(
                .post,
                "/api/v1/push",
                body: Self.write(indexes, schema)
            ) {
                $0[.contentType] = "application/x-protobuf"
            }
            try #require(write.status == 204, "\(write.body)")
            for _ in ["memory", "block"] {
                for query in Self.queries {
                    let answer = try await client.post("/api/v1/query", "query=\(query)")
                    #expect(
                        answer.status == 200 && answer.body.contains("\"metric\""),
                        "\(query): \(answer.body)"
                    )
                }
                for form in [0, 1] as [UInt64] {
                    let answer = try await client.send(.post, "/api/v1/read", body: Self.read(form))
                    {
                        $0[.contentType] = "application/x-protobuf"
                    }
                    #expect(answer.status == 200 && answer.body.contains("__name__"))
                }
                let federated = try await client.send(.get, "/federate?match[]=h") {
                    $0[.accept] =
                        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited"
                }
                #expect(federated.status == 200 && federated.body.contains("instance"))
                #expect(await node.ingester.flushAll().failures.isEmpty)
            }
        }
    }

    /// Two samples of the series `h`; the second has the next lower schema, unless `schema` is already the lowest.
    private static func write(_ indexes: [Int32], _ schema: Int64) -> ByteBuffer {
        let buckets = Histogram.Buckets(indexes: indexes, counts: indexes.map { _ in 1 })
        var message = MessageWriter()
        message.message(1) { series in
            series.message(1) {
                $0.bytes(1, "__name__".utf8)
                $0.bytes(2, "h".utf8)
            }
            for (time, schema) in [
                (TestNode.now - 1000, schema), (TestNode.now, max(schema - 1, -4)),
            ] {
                series.message(4) { histogram in
                    histogram.double(2, Double(2 * indexes.count))
                    histogram.signedVarint(4, schema)
                    for (spans, counts) in [(8, 10), (11, 13)] as [(UInt64, UInt64)] {
                        for span in buckets.spans {
                            histogram.message(spans) {
                                $0.signedVarint(1, Int64(span.offset))
                                $0.varint(2, UInt64(span.length))
                            }
                        }
                        histogram.doubles(counts, buckets.counts)
                    }
                    histogram.varint(15, UInt64(time))
                }
            }
        }
        return ByteBuffer(bytes: SnappyBlock.compress(message.bytes))
    }

    private static func read(_ form: UInt64) -> ByteBuffer {
        var message = MessageWriter()
        message.message(1) { query in
            query.varint(2, UInt64(TestNode.now))
            query.message(3) {
                $0.bytes(2, "__name__".utf8)
                $0.bytes(3, "h".utf8)
            }
        }
        message.varint(2, form)
        return ByteBuffer(bytes: SnappyBlock.compress(message.bytes))
    }
}
