import AccessControl
import HTTPTypes
import MetricsModel
import Synchronization
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Requests through the proxies of a service mesh.
@Suite struct MeshRouteTests {
    private static let identity = "By=spiffe://c/ns/e/sa/e,URI=spiffe://c/ns/x/sa/grafana"

    private static func get(
        _ client: Client,
        _ fields: [HTTPField],
        tenant: String? = nil
    ) async throws -> Int {
        try await client.send(.get, "/api/v1/labels", tenant: tenant) {
            $0.append(contentsOf: fields)
        }.status
    }

    private static func serve(
        _ tokens: TestTokens,
        proxies: String,
        _ body: @Sendable @escaping (Client) async throws -> Void
    ) async throws {
        var mesh = MeshAccess()
        mesh.proxies = [proxies].compactMap(IPNetwork.init)
        mesh.rules = [try MeshRule("spiffe://c/ns/x/* a|b read")]
        try await Client.serve(
            TestNode().parts().routes,
            authentication: .token(TokenAuthentication(tokens, mesh: mesh, pause: .zero)),
            isLive: true,
            body
        )
    }

    @Test func `several tenants can be read at once, if all of them are allowed`() async throws {
        try await Self.serve(TestTokens([:]), proxies: "127.0.0.1") { client async throws in
            let field = try HTTPField.certificate(Self.identity)
            for (tenant, status) in [
                (nil, 200), ("a", 200), ("a|b", 200), ("a|c", 403), ("c", 403),
            ] as [(String?, Int)] {
                #expect(try await Self.get(client, [field], tenant: tenant) == status)
            }
            // Envoy and other proxies may split the list of client certificates over several headers.
            let first = try HTTPField.certificate("URI=spiffe://c/ns/other/sa/b")
            #expect(try await Self.get(client, [first, field]) == 200)
            #expect(try await Self.get(client, [field, first]) == 403)
        }
    }

    @Test func `an access token counts more than the identity`() async throws {
        let caller = Caller(name: "t", tenants: .only([try TenantID("t")]), scopes: [.read])
        try await Self.serve(TestTokens(["t": caller]), proxies: "127.0.0.1") {
            client async throws in
            let field = try HTTPField.certificate(Self.identity)
            #expect(try await Self.get(client, [field, .bearer("t")], tenant: "t") == 200)
            #expect(try await Self.get(client, [field, .bearer("t")], tenant: "a") == 403)
            #expect(try await Self.get(client, [field, .bearer("wrong")]) == 401)
        }
    }

    @Test func `from other addresses, the header does not count`() async throws {
        let tokens = TestTokens([:])
        try await Self.serve(tokens, proxies: "127.0.0.6") { client async throws in
            #expect(try await Self.get(client, [try .certificate(Self.identity)]) == 401)
            #expect(try await Self.get(client, []) == 401)
        }
        let refusals = tokens.refusals.withLock { $0 }
        #expect(refusals.map(\.refusal) == [.unknownProxy, .missing])
    }
}
