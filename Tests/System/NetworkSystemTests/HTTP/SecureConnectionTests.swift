import AccessControl
import ClusterTransport
import Foundation
import NIOCore
import SuiteScheduling
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Connections with TLS.
@Suite(
    .sideBySide,
    .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"),
    .timeLimit(.minutes(1))
)
struct SecureConnectionTests {
    private static func identity(by authority: TestAuthority) throws -> TransportIdentity {
        let issued = try authority.issue("engram")
        return try TransportIdentity(
            IdentityFiles(certificate: issued.certificate, key: issued.key, trustRoots: nil),
            for: .http,
            now: Int64(Date().timeIntervalSince1970 * 1000)
        )
    }

    @Test(arguments: ["--http1.1", "--http2"])
    func `a mesh identity from a sidecar does not count`(version: String) async throws {
        var mesh = MeshAccess()
        mesh.proxies = ["127.0.0.6"].compactMap(IPNetwork.init)
        mesh.rules = [try MeshRule("spiffe://c/a t read")]
        let authority = try TestAuthority()
        try await LoopbackServer.run(
            authentication: .token(TokenAuthentication(TestTokens([:]), mesh: mesh)),
            protect: try Self.identity(by: authority).protectAccepted
        ) { server in
            let answer = try Command.run([
                "curl", "-sS", version, "--cacert", authority.trustRoots, "-w", " %{http_code}",
                "--interface", "127.0.0.6", "-H", "x-forwarded-client-cert: URI=spiffe://c/a",
                "https://127.0.0.1:\(server.port)/api/v1/query?query=1",
            ])
            #expect(answer.hasSuffix(" 401") && answer.contains("http.tlsCertificateFile"))
        }
    }

    @Test(arguments: ["--http1.1", "--http2"])
    func `a query ends when its client gives up`(version: String) async throws {
        let authority = try TestAuthority()
        let identity = try Self.identity(by: authority)
        try await LoopbackServer.run(protect: identity.protectAccepted) { server in
            let url = "https://127.0.0.1:\(server.port)/api/v1/query?query=slow"
            let client = try TetheredProcess(
                command: ["curl", "-sS", version, "--cacert", authority.trustRoots, url],
                folder: URL(fileURLWithPath: authority.path),
                stopSignal: "TERM"
            )
            #expect(await server.nextEvent() == .asked)
            client.stop(keepingFolder: true)
            #expect(await server.nextEvent() == .cancelled)
        }
    }
}
