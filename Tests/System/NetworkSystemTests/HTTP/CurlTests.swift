import AccessControl
import SuiteScheduling
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// HTTP/2 without TLS, with curl as the client.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct CurlTests {
    /// The body, the version of HTTP and the status.
    private static func curl(_ server: LoopbackServer, _ arguments: [String]) throws -> String {
        try Command.run(
            ["curl", "-sS", "--http2-prior-knowledge", "-w", " %{http_version} %{http_code}"]
                + arguments + ["http://127.0.0.1:\(server.port)/api/v1/query"]
        )
    }

    @Test(arguments: [[], ["-H", "Expect: 100-continue", "--expect100-timeout", "600"]])
    func `a client that knows it is answered in HTTP/2`(options: [String]) async throws {
        try await LoopbackServer.run { server in
            let answer = try Self.curl(server, ["-d", "query=7"] + options)
            #expect(answer.hasSuffix(#""7"]}} 2 200"#), "\(answer)")
        }
    }

    @Test func `tokens and mesh identities count as in HTTP/1`() async throws {
        var mesh = MeshAccess()
        mesh.proxies = ["127.0.0.6"].compactMap(IPNetwork.init)
        mesh.rules = [try MeshRule("spiffe://c/a t read")]
        let tokens = TestTokens(["t": Caller(name: "t", tenants: .all, scopes: [.write])])
        let authentication = TokenAuthentication(tokens, mesh: mesh, pause: .zero)
        try await LoopbackServer.run(authentication: .token(authentication)) { server in
            let identity = ["-H", "x-forwarded-client-cert: URI=spiffe://c/a"]
            for (options, status) in [
                (identity + ["--interface", "127.0.0.6"], 200), (identity, 401), ([], 401),
                (["-H", "Authorization: Bearer t"], 403),
            ] {
                let answer = try Self.curl(server, ["-d", "query=7"] + options)
                #expect(answer.hasSuffix(" 2 \(status)"), "\(answer)")
            }
        }
    }
}
