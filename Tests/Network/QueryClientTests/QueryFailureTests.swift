import Testing

@testable import NetworkFixtures
@testable import QueryClient

/// Queries that a server, or something in its place, does not answer.
@Suite(.timeLimit(.minutes(1))) struct QueryFailureTests {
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
