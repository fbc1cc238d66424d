import OutgoingHTTP
import TestSupport
import Testing

@testable import QueryClient

@Suite struct SeriesServerTests {
    @Test(arguments: [
        (
            "timestamp 1 is out of order (sample-too-old), series {a=\"the rest is stored: x 1\"}; "
                + "refused 4 of 9, the rest is stored: sample-too-old 3, new-value-for-timestamp 1",
            ["sample-too-old": 3, "new-value-for-timestamp": 1]
        ),
        ("malformed write request: no snappy", [:]), ("", [:]),
    ])
    func `refusals are read from the server's text`(text: String, counts: [String: Int]) {
        #expect(SeriesServer.refusals(in: text) == counts)
    }

    @Test(.timeLimit(.minutes(2)))
    func `writes use the proxy of their own server`() async throws {
        let (proxy, distributor) = (try DocumentServer(""), try DocumentServer(""))
        proxy.answer("", status: 403)
        try await SeriesServer.connect(
            reading: try #require(ServerURL("http://metrics.invalid")),
            writing: try #require(ServerURL("http://127.0.0.1:\(distributor.port)")),
            tenant: nil,
            token: nil,
            environment: ["http_proxy": "127.0.0.1:\(proxy.port)", "no_proxy": "127.0.0.1"]
        ) { server in
            await #expect(throws: QueryFailure.self) { try await server.ruleGroups() }
            _ = try await server.write([])
        }
        #expect((proxy.requests, distributor.requests) == (1, 1))
    }
}
