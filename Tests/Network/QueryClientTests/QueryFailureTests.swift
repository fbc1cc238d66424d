import AsyncHTTPClient
import Testing

@testable import NetworkFixtures
@testable import OutgoingHTTP
@testable import QueryClient

/// Queries that a server, or something in its place, does not answer.
@Suite(.timeLimit(.minutes(1))) struct QueryFailureTests {
    @Test func `a refused connection is reported at once, in plain words`() async throws {
        // Start and stop a server to get a port on which nothing listens.
        var free = 0
        try await ScriptedPeer().run([]) { free = $0 }
        let query = Query("1", server: try #require(ServerURL("http://127.0.0.1:\(free)")))
        await #expect(
            throws: QueryFailure("cannot connect to 127.0.0.1:\(free): connection refused")
        ) { try await query.run() }
        // With connection retries, the client would report the same error, but only after its timeout.
        let pool = HTTPClient.Configuration.single(environment: [:]).connectionPool
        #expect(!pool.retryConnectionEstablishment)
    }

    @Test func `an invalid proxy is a failure of the query`() throws {
        let server = try #require(ServerURL("http://metrics.invalid"))
        #expect(throws: QueryFailure("a proxy by https is not supported; use http or socks5")) {
            try HTTPClient.Configuration.single(
                for: server,
                environment: ["http_proxy": "https://p"]
            )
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
