import AccessControl
import HTTPTypes
import MetricsModel
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// A tenant name in the URL path, for clients that cannot send a header.
@Suite struct TenantPathTests {
    private static let series: [(Labels, [(Int64, Double)])] = [
        (["__name__": "up"], [(TestNode.now, 1)])
    ]

    @Test func `the path names the tenant of every route, also of writes`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            #expect(try await client.push(Self.series, to: "/t/a/api/v1/push").status == 204)
            #expect(
                try await client.push(Self.series, to: "/t/a/api/v1/push", tenant: "b").status
                    == 400
            )
            for prefix in Route.prefixes {
                let path = "/api/v1/query?query=up"
                let own = try await client.get("/t/a\(prefix)\(path)")
                #expect(own.body.contains(#""value":[1700000000,"1"]"#), "\(own.body)")
                let other = try await client.get("/t/b\(prefix)\(path)")
                #expect(other.status == 200 && other.body.contains(#""result":[]"#))
                let both = try await client.get("/t/a%7Cb\(prefix)\(path)")
                #expect(both.body.contains(#""__tenant_id__":"a""#))
                #expect(try await client.get("/t/a\(prefix)/-/healthy").status == 200)
            }
        }
    }

    @Test(arguments: [
        ("/t/a/api/v1/labels", "a", 200), ("/t/a/api/v1/labels", "b", 400),
        ("/t/a%20b/api/v1/labels", nil, 400), ("/t//api/v1/labels", nil, 404),
        ("/t/a/config", nil, 404), ("/t/a/api/v1/nothing", nil, 404),
    ])
    func `a header must name the same tenant, and operators have no such paths`(
        path: String,
        tenant: String?,
        status: Int
    ) async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            let answer = try await client.get(path, tenant: tenant)
            #expect(answer.status == status, "\(answer.body)")
        }
    }

    @Test func `a token opens only the paths of its tenants`() async throws {
        let tenants = try ["a", "b"].map { try TenantID($0) }
        let caller = Caller(name: "x", tenants: .only(tenants), scopes: [.read])
        let tokens = TestTokens(["x": caller])
        try await TestNode().serve(authentication: tokens.authentication) { client async throws in
            for (name, status) in [("a", 200), ("b", 200), ("c", 403)] {
                let answer = try await client.send(.get, "/t/\(name)/api/v1/labels") {
                    $0[.authorization] = "Bearer x"
                }
                #expect(answer.status == status, "\(answer.body)")
            }
            #expect(try await client.get("/t/a/api/v1/labels").status == 401)
        }
    }

    @Test func `without authentication, the path changes nothing`() async throws {
        try await TestNode().serve { client async throws in
            #expect(try await client.push(Self.series).status == 204)
            let answer = try await client.get("/t/a/api/v1/labels", tenant: "b")
            #expect(answer.body == #"{"status":"success","data":["__name__"]}"#)
        }
    }
}
