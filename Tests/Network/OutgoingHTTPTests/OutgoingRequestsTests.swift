import Machine
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import OutgoingHTTP

@Suite(.timeLimit(.minutes(2))) struct OutgoingRequestsTests {
    @Test func `a request names Engram and its version`() async throws {
        let server = try DocumentServer("hello")
        #expect(try await OutgoingRequests.get("http://127.0.0.1:\(server.port)/") == "200 hello")
        #expect(server.lastHeaders["user-agent"] == "engram/\(BuildInformation.version)")
    }

    @Test func `the proxy of the environment is asked, unless the address is exempt`() async throws
    {
        let (proxy, server) = (try DocumentServer(""), try DocumentServer("direct"))
        proxy.answer("", status: 403)
        let url = "http://provider.test:\(server.port)/keys?app=1"
        let environment = ["http_proxy": "127.0.0.1:\(proxy.port)"]
        let error = await #expect(throws: OutgoingRequests.Failure.self) {
            try await OutgoingRequests.get(url, environment: environment)
        }
        #expect(error?.description.hasPrefix("the proxy refused") == true)
        #expect(
            try await OutgoingRequests.get(url, address: "127.0.0.1", environment: environment)
                == "200 direct"
        )
        #expect(proxy.requests == 1)
    }

    @Test func `an invalid proxy fails each request, and its password is not shown`() async throws {
        let error = await #expect(throws: (any Error).self) {
            try await OutgoingRequests.get(
                "http://provider.test/",
                environment: ["http_proxy": "a:secret@"]
            )
        }
        #expect(error.map { "\($0)" } == "the proxy of http_proxy or all_proxy is not a URL")
    }
}
