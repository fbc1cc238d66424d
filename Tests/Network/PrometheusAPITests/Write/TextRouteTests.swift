import AccessControl
import ClusterInterface
import HTTPTypes
import Hummingbird
import MetricsModel
import NIOCore
import RemoteWrite
import Testing

@testable import PrometheusAPI

/// Prometheus' text formats, and the behaviour that all write protocols other than remote write share.
@Suite struct TextRouteTests {
    private static func send(
        _ body: ByteBuffer,
        encoding: String? = nil,
        query: String = "",
        by client: Client
    ) async throws -> Client.Answer {
        try await client.send(.post, "/api/v1/import/prometheus" + query, body: body) {
            $0[.contentType] = "application/x-www-form-urlencoded"
            $0[.contentEncoding] = encoding
        }
    }

    private static func send(_ text: String, by client: Client) async throws -> Client.Answer {
        try await send(ByteBuffer(string: text), by: client)
    }

    private static func gzip(_ text: String) throws -> ByteBuffer {
        try GzipStream.compress(ByteBuffer(string: text)) {}
    }

    private static func zstd(_ text: String) throws -> ByteBuffer {
        try ZstdStream.compress(ByteBuffer(string: text)) {}
    }

    @Test func `samples, exemplars and metadata are stored`() async throws {
        try await TestNode(maximumExemplars: 10).serve { client async throws in
            let text =
                "# HELP a Apples.\n# TYPE a counter\na_total 7 # {id=\"4bf9\"} 1\nb 2\n# EOF\n"
            #expect(try await Self.send(text, by: client).status == 204)
            #expect(try await client.get("/api/v1/query?query=a_total*b").body.contains(#""14""#))
            #expect(try await client.get("/api/v1/metadata").body.contains("Apples."))
            let exemplars = try await client.get("/api/v1/query_exemplars?query=a_total")
            #expect(exemplars.body.contains("4bf9"))
        }
    }

    @Test func `JSON lines come out as they went in`() async throws {
        try await TestNode().serve { client async throws in
            let line =
                #"{"metric":{"__name__":"a"},"values":[1,2.5],"timestamps":[\#(TestNode.now - 9),\#(TestNode.now)]}"#
            for other in ["extra_label=b=c", "start=\(TestNode.now)"] {
                #expect(try await client.post("/api/v1/export", "match[]=a&" + other).status == 400)
            }
            let answer = try await client.post("/api/v1/import", line + "\r\n\n{")
            #expect(answer.status == 400 && answer.body.hasPrefix("line 3"), "\(answer)")
            #expect(
                try await client.post("/api/v1/export", "match[]=a&match[]=a{b=''}").body == line
                    + "\n"
            )
        }
    }

    @Test func `a broken line is named, and the next request does not inherit it`() async throws {
        try await TestNode().serve { client async throws in
            let answer = try await Self.send("\u{FEFF}a 7\r\nb\r\nc x", by: client)
            #expect(answer.status == 400)
            #expect(
                answer.body.hasPrefix("line 2") && answer.body.contains("refused 2 of 3"),
                "\(answer.body)"
            )
            #expect(try await client.get("/api/v1/query?query=a").body.contains(#""7""#))
            #expect(try await Self.send("b 1", by: client).status == 204)
        }
    }

    @Test func `a parameter gives the time, and a misspelt one stores nothing`() async throws {
        try await TestNode().serve { client async throws in
            let (body, earlier) = (ByteBuffer(string: "a 7"), TestNode.now - 60_000)
            for query in ["?extra_labels=job=x", "?timestamp=soon"] {
                #expect(try await Self.send(body, query: query, by: client).status == 400)
            }
            #expect(
                try await Self.send(body, query: "?timestamp=\(earlier)", by: client).status == 204
            )
            let found = try await client.get("/api/v1/query?query=a[5m]").body
            #expect(found.contains(#""values":[[\#(earlier / 1000),"7"]]"#), "\(found)")
        }
    }

    @Test func `a help text that is too long is said, and the sample is stored`() async throws {
        try await TestNode().serve { client async throws in
            let long = String(repeating: "x", count: 100_000)
            let answer = try await Self.send("# HELP b \(long)\nb 1", by: client)
            #expect(answer.status == 200 && answer.body.contains("help"), "\(answer.body)")
            #expect(try await client.get("/api/v1/query?query=b").body.contains(#""1""#))
        }
    }

    @Test func `every compression gives the same, named or not`() async throws {
        try await TestNode().serve { client async throws in
            // The padding makes the body far larger than the first estimate of its decompressed size.
            let padding = String(repeating: "\n", count: 100_000)
            var twoMembers = try Self.gzip("a{n=\"6\"}")
            twoMembers.writeImmutableBuffer(try Self.gzip(" 1"))
            let bodies: [(ByteBuffer, String?)] = [
                (try Self.gzip(padding + "a{n=\"1\"} 1"), "GZIP"),
                (try Self.gzip("a{n=\"2\"} 1"), nil),
                (try Self.zstd(padding + "a{n=\"3\"} 1"), "zstd"),
                (try Self.zstd("a{n=\"4\"} 1"), nil),
                (ByteBuffer(bytes: SnappyBlock.compress(Array("a{n=\"5\"} 1".utf8))), "snappy"),
                (twoMembers, "gzip"),
                (ByteBuffer(string: "a{n=\"7\"} 1"), "identity"),
                (ByteBuffer(), "gzip"),
            ]
            for (body, encoding) in bodies {
                let answer = try await Self.send(body, encoding: encoding, by: client)
                #expect(answer.status == 204, "\(answer.body)")
            }
            #expect(try await client.get("/api/v1/query?query=sum(a)").body.contains(#""7""#))
        }
    }

    @Test func `a body that cannot be decompressed stores nothing`() async throws {
        try await TestNode().serve { client async throws in
            var (gzip, zstd) = (try Self.gzip("a 1\n"), try Self.zstd("a 1\n"))
            gzip.moveWriterIndex(to: gzip.writerIndex - 1)
            zstd.moveWriterIndex(to: zstd.writerIndex - 1)
            let plain = ByteBuffer(string: "a 1\n")
            let cases = [
                (gzip, "gzip", 400, "cut off"), (zstd, "zstd", 400, "cut off"),
                (plain, "gzip", 400, "invalid gzip"), (plain, "br", 415, "expected gzip"),
            ]
            for (body, encoding, status, reason) in cases {
                let answer = try await Self.send(body, encoding: encoding, by: client)
                #expect(answer.status == status && answer.body.contains(reason), "\(answer.body)")
            }
            #expect(try await client.get("/api/v1/query?query=a").body.contains(#""result":[]"#))
        }
    }

    @Test func `a small body that inflates past the limit is refused`() async throws {
        let frame = try ZstdStream.compress(ByteBuffer(repeating: 10, count: 1 << 20)) {}
        var frames = ByteBuffer()
        for _ in 0..<10_000 { frames.writeImmutableBuffer(frame) }
        try await TestNode().serve { [frames] client async throws in
            let answer = try await Self.send(frames, encoding: "zstd", by: client)
            #expect(answer.status == 413 && answer.body.contains("decompressed"), "\(answer.body)")
        }
    }

    @Test func `extra labels are added to every series`() async throws {
        try await TestNode().serve { client async throws in
            let body = ByteBuffer(string: "a{job=\"old\"} 1")
            let query = "?extra_label=job=backup&extra_label=to%3Da%3Db"
            #expect(try await Self.send(body, query: query, by: client).status == 204)
            let found = try await client.get("/api/v1/query?query=a").body
            #expect(found.contains(#""job":"backup","to":"a=b""#), "\(found)")
            #expect(try await Self.send(body, query: "?extra_label=job", by: client).status == 400)
        }
    }

    @Test(arguments: [
        ("job/a%20b", 200, #""job":"a b"}"#), ("job@base64/YS9i/x@base64/=", 200, #""job":"a/b"}"#),
        ("job/a/x%40base64/Pz8-", 200, #""job":"a","x":"??"#), ("job/a/x", 400, "[]"),
        ("job@base64/_w", 400, "[]"), ("job/a/@base64/YQ", 400, "[]"),
    ])
    func `the path of a Pushgateway gives labels`(
        path: String,
        status: Int,
        found: String
    ) async throws {
        try await TestNode().serve { client async throws in
            let answer = try await Self.send(
                ByteBuffer(string: "m 1\n"),
                query: "/metrics/" + path,
                by: client
            )
            #expect(answer.status == status)
            #expect(try await client.get("/api/v1/query?query=m").body.contains(found))
        }
    }
}
