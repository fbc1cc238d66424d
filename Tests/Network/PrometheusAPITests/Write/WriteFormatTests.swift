import AccessControl
import ClusterInterface
import Distribution
import HTTPTypes
import Hummingbird
import MetricsModel
import NIOCore
import RemoteWrite
import Testing

@testable import PrometheusAPI

/// A format other than remote write, behind the same endpoint.
@Suite struct WriteFormatTests {
    /// Lines of `NAME VALUE [TRACE]`, and of `# NAME HELP`.
    private struct Lines: WriteFormat {
        func read(
            _ message: UnsafeRawBufferPointer,
            limits: WriteRequestLimits,
            into series: inout DecodedSeries
        ) throws(WriteRequestError) {
            let lines = String(decoding: message, as: UTF8.self).split(separator: "\n")
            for (index, line) in lines.enumerated() {
                let words = line.split(separator: " ").map(String.init)
                if words.count == 3, words[0] == "#" {
                    series.append(
                        MetricMetadata(name: words[1], kind: .gauge, help: words[2]),
                        limits: limits
                    )
                } else if words.count >= 2, let value = Double(words[1]) {
                    let samples = SampleColumns(timestamps: [TestNode.now], values: [value])
                    try series.append(["__name__": words[0]], samples, limits: limits)
                    guard words.count == 3 else { continue }
                    let exemplar = Exemplar(
                        labels: ["trace": words[2]],
                        timestamp: TestNode.now,
                        value: value
                    )
                    series.append(exemplar, limits: limits)
                } else {
                    series.refuse(samples: 1, because: "line \(index + 1) has no value")
                }
            }
        }
    }

    private func serve(_ body: @Sendable @escaping (Client) async throws -> Void) async throws {
        let node = TestNode(maximumExemplars: 10)
        var settings = DistributorSettings()
        settings.replicationFactor = 1
        let endpoint = WriteEndpoint(
            distributor: Distributor(settings: settings, ring: node),
            limits: node.limits
        ) { TestNode.now }
        let route = Route(
            [.post],
            ["/lines"],
            for: .tenant,
            scope: .write,
            "Stores lines.",
            answers: WriteResponse.answers,
            failure: WriteResponse.response(to:)
        ) { request, context in
            let reader = BodyReader(Lines(), try WriteContent.compression(request.headers))
            return WriteResponse.response(
                to: try await endpoint.store(request, of: try context.tenant, with: reader)
            )
        }
        try await Client.serve(
            node.parts().routes + [route],
            authentication: .none(.anonymous),
            body
        )
    }

    private static func send(_ text: String, by client: Client) async throws -> Client.Answer {
        try await client.send(
            .post,
            "/lines",
            body: ByteBuffer(bytes: SnappyBlock.compress(Array(text.utf8)))
        )
    }

    @Test func `samples, exemplars and metadata are stored`() async throws {
        try await serve { client async throws in
            #expect(try await Self.send("# a Apples.\na 7 4bf9\nb 2", by: client).status == 204)
            #expect(try await client.get("/api/v1/query?query=a*b").body.contains(#""14""#))
            #expect(try await client.get("/api/v1/metadata").body.contains("Apples."))
            #expect(try await client.get("/api/v1/query_exemplars?query=a").body.contains("4bf9"))
        }
    }

    @Test func `single items are refused, and the next request does not inherit them`() async throws
    {
        try await serve { client async throws in
            let answer = try await Self.send("a 7\nb\nc x", by: client)
            #expect(answer.status == 400)
            #expect(
                answer.body.hasPrefix("line 2 has no value")
                    && answer.body.contains("refused 2 of 3"),
                "\(answer.body)"
            )
            #expect(try await client.get("/api/v1/query?query=a").body.contains(#""7""#))
            #expect(try await Self.send("b", by: client).status == 400)
            #expect(try await Self.send("b 1", by: client).status == 204)
        }
    }

    @Test func `an exemplar or a help text that is too long is said, and the sample is stored`()
        async throws
    {
        try await serve { client async throws in
            let long = String(repeating: "x", count: 100_000)
            for (text, note) in [("a 1 \(long)", "exemplar"), ("# b \(long)\nb 1", "help")] {
                let answer = try await Self.send(text, by: client)
                #expect(answer.status == 200 && answer.body.contains(note), "\(answer.body)")
            }
            #expect(try await client.get("/api/v1/query?query=a%2Bb").body.contains(#""2""#))
        }
    }
}
