import SuiteScheduling
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import OutgoingHTTP
@testable import QueryClient

/// Requests to servers that stall, or that have a private authority.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct OutgoingConnectionTests {
    @Test func `a query ends after its timeout if the server does not answer`() async throws {
        // The peer uses up one answer for each part of the request that arrives, so it gets several empty answers.
        try await ScriptedPeer().run(Array(repeating: "", count: 9)) { port in
            var query = Query("1", server: try #require(ServerURL("http://127.0.0.1:\(port)")))
            query.timeout = 0.2
            await #expect(
                throws: QueryFailure("127.0.0.1:\(port) did not answer within 0.2 seconds")
            ) { try await query.run() }
        }
    }

    @Test func `a body that never comes is a failure`() async throws {
        let server = try StallingServer()
        await #expect(throws: OutgoingRequests.Failure("the server was silent for 2.0 seconds")) {
            try await OutgoingRequests.get(
                "http://127.0.0.1:\(server.port)/",
                silenceLimit: .seconds(2)
            )
        }
    }

    @Test func `the request of a command ends if its body stalls`() async throws {
        let server = try StallingServer()
        var request = PageRequest(try #require(ServerURL("http://127.0.0.1:\(server.port)")))
        request.timeout = 1
        let failure = await #expect(throws: QueryFailure.self) { try await request.get("/") }
        #expect(failure?.description.contains("did not answer within") == true)
    }

    @Test func `a body that comes a byte at a time is a failure`() async throws {
        let server = try StallingServer(drips: true)
        let failure = OutgoingRequests.Failure("the response did not end within 1.0 seconds")
        await #expect(throws: failure) {
            try await OutgoingRequests.get(
                "http://127.0.0.1:\(server.port)/",
                timeLimit: .seconds(1)
            )
        }
    }

    @Test(.enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"))
    func `SSL_CERT_FILE names a private authority`() async throws {
        let server = try await HTTPSFileServer("keys")
        let trusting = ["SSL_CERT_FILE": server.authority.trustRoots]
        #expect(try await OutgoingRequests.get(server.url, environment: trusting) == "200 keys")
        let missing = server.authority.file("missing")
        for (environment, advice) in [
            ([:], "SSL_CERT_FILE can name its authority"),
            (["SSL_CERT_FILE": missing], "SSL_CERT_FILE names \(missing), which cannot be read"),
        ] {
            let error = await #expect(throws: OutgoingRequests.Failure.self) {
                try await OutgoingRequests.get(server.url, environment: environment)
            }
            #expect(error?.description.hasSuffix(advice) == true)
        }
    }
}
