import ClusterInterface
import MetricsModel
import NIOHPACK
import Testing
import Tracing

@testable import ClusterTransport
@testable import NetworkFixtures
@testable import Telemetry

@Suite(.timeLimit(.minutes(3))) struct TraceTests {
    /// An ingester with a tracer of its own.
    private struct TracedService: CallService {
        let tracer: any Tracer
        let draining: StopSignal

        func answer(_ call: RPCCall, _ headers: HPACKHeaders) async throws {
            let service = IngesterService(
                ingester: FakeIngester(),
                executors: { _ in nil },
                settings: Loopback.settings,
                draining: draining
            )
            try await withTracer(tracer) { try await service.answer(call, headers) }
        }

        static func status(of error: any Error) -> CallError { IngesterService.status(of: error) }
    }

    /// Makes two writes and two reads, of which one each is sampled; returns the spans of both ends.
    ///
    /// - Parameter isTracing: Whether the server has tracing enabled.
    private static func spans(
        serverIsTracing isTracing: Bool
    ) async throws -> (client: [FinishedSpan], server: [FinishedSpan]) {
        var sampling = TraceSampling()
        sampling.ratio = 1
        let (ours, theirs) = (ProcessTracer(sampling), ProcessTracer(sampling))
        let serving: any Tracer = isTracing ? theirs : NoOpTracer()
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: .all)
        let server = try RPCServer(address: "127.0.0.1:0", settings: Loopback.settings) {
            TracedService(tracer: serving, draining: $0)
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run() }
            defer { group.cancelAll() }
            try await Loopback.withClient(of: try await server.listeningAddress) { client in
                try await withTracer(ours) {
                    // The first response tells the client whether the server accepts traces.
                    _ = try await client.write(WriteBatch(tenant: .anonymous))
                    try await traced(.job("job", of: "a", isRare: true)) { _ in
                        _ = try await client.write(WriteBatch(tenant: .anonymous))
                        _ = try await client.select(request)
                    }
                    _ = try await client.write(WriteBatch(tenant: .anonymous))
                    _ = try await client.select(request)
                }
            }
        }
        return (ours.takeSpans(size: .max), theirs.takeSpans(size: .max))
    }

    @Test func `sampled writes and reads go on in the trace of their caller`() async throws {
        let (client, server) = try await Self.spans(serverIsTracing: true)
        #expect(client.map(\.name) == ["engram.Ingester/Write", "engram.Ingester/Select", "job"])
        #expect(server.count == 2)
        for call in client.dropLast() {
            let answer = try #require(server.first { $0.name == call.name })
            #expect(answer.trace == call.trace && answer.parent == call.id)
            #expect(call.kind == .client && answer.kind == .server)
        }
    }

    /// A server without tracing, or of an earlier version, would end the write stream on receiving a trace message.
    @Test func `a server that does not ask for traces gets none among its writes`() async throws {
        let (client, server) = try await Self.spans(serverIsTracing: false)
        #expect(client.map(\.error) == [nil, nil, nil] && server.isEmpty)
    }

    @Test func `the message has the bytes that the document shows`() throws {
        var headers = TraceHeaders()
        headers.add("b3", "1")
        let bytes: [UInt8] = [1, 14, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0, 0x62, 0x33, 1, 0, 0, 0, 0x31]
        #expect(TraceMessage(headers).encoded() == bytes)
        #expect(try TraceMessage(decoding: bytes).headers[.b3] == "1")
        for size in bytes.indices {
            #expect(throws: RPCMessageError.self) {
                try TraceMessage(decoding: Array(bytes[..<size]))
            }
        }
    }
}
