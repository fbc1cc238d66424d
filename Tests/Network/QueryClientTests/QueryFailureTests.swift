import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import QueryClient

/// Queries that a server, or something in its place, does not answer.
@Suite(.timeLimit(.minutes(1))) struct QueryFailureTests {
    /// Sends back one text for each part that arrives, and keeps what arrived.
    private final class ScriptedPeer: Sendable {
        private let received = Mutex("")

        /// Serves one connection while the body runs with its port.
        func run(_ answers: [String], _ body: (Int) async throws -> Void) async throws {
            let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
                .bind(host: "127.0.0.1", port: 0) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try NIOAsyncChannel<ByteBuffer, ByteBuffer>(
                            wrappingChannelSynchronously: channel
                        )
                    }
                }
            let port = try #require(server.channel.localAddress?.port)
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await self.serve(server, answers) }
                try await body(port)
                group.cancelAll()
            }
        }

        var text: String { received.withLock(\.self) }

        private func serve(
            _ server: NIOAsyncChannel<NIOAsyncChannel<ByteBuffer, ByteBuffer>, Never>,
            _ answers: [String]
        ) async throws {
            try await server.executeThenClose { clients in
                for try await client in clients {
                    try await client.executeThenClose { inbound, outbound in
                        var left = answers[...]
                        for try await part in inbound {
                            self.received.withLock { $0 += String(buffer: part) }
                            guard let answer = left.popFirst() else { return }
                            try await outbound.write(ByteBuffer(string: answer))
                        }
                    }
                }
            }
        }
    }

    private func query(port: Int, timeout: Double = 60) throws -> Query {
        var query = Query("1", server: try #require(ServerURL("http://127.0.0.1:\(port)")))
        query.timeout = timeout
        return query
    }

    @Test func `a refused connection is reported at once, in plain words`() async throws {
        // No server listens on the port of one that has just ended.
        var free = 0
        try await ScriptedPeer().run([]) { free = $0 }
        let query = try query(port: free)
        // A client that tries again until a timeout is slow each time; a busy machine is not.
        var shortest = Duration.seconds(60)
        for _ in 0..<5 where shortest >= .seconds(4) {
            let took = await ContinuousClock().measure {
                await #expect(
                    throws: QueryFailure("cannot connect to 127.0.0.1:\(free): connection refused")
                ) { try await query.run() }
            }
            shortest = min(shortest, took)
        }
        #expect(shortest < .seconds(4))
    }

    @Test func `a query ends after its timeout if the server does not answer`() async throws {
        // The request may arrive in several parts.
        try await ScriptedPeer().run(Array(repeating: "", count: 9)) { port in
            let query = try query(port: port, timeout: 0.2)
            await #expect(
                throws: QueryFailure("127.0.0.1:\(port) did not answer within 0.2 seconds")
            ) { try await query.run() }
        }
    }

    @Test func `a query goes through the proxy that the environment names`() async throws {
        let answer = #"{"status":"success","data":{"resultType":"scalar","result":[1,"7"]}}"#
        let peer = ScriptedPeer()
        try await peer.run([
            "HTTP/1.1 200 OK\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: \(answer.utf8.count)\r\n\r\n\(answer)",
        ]) { port in
            let query = Query("1", server: try #require(ServerURL("http://metrics.invalid:9009")))
            let environment = ["http_proxy": "http://me:secret@127.0.0.1:\(port)"]
            let output = try await query.run(environment: environment)
            #expect(output == QueryOutput(standardOutput: "7\n"))
        }
        #expect(peer.text.hasPrefix("CONNECT metrics.invalid:9009 HTTP/1.1\r\n"))
        #expect(peer.text.contains("authorization: Basic bWU6c2VjcmV0"))
        #expect(peer.text.contains("POST /prometheus/api/v1/query HTTP/1.1\r\n"))
    }
}
