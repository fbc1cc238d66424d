import Foundation
import HTTPTypes
import MetricsModel
import PrometheusAPI
import Testing

@Suite struct TenantPatternTests {
    @Test(
        arguments: [
            ("~team-*", nil, #"["team-*","team-a","team-b"]"#),
            ("~*-b|ops", nil, #"["ops","team-b"]"#),
            ("team-*", nil, #"["team-*"]"#), ("~team-.*", nil, "no tenant matches"),
            ("~team-[ab]", nil, "unsupported byte"), ("~", nil, "2 to 256 bytes"),
            ("~*", "team-a.ops", #"["ops","team-a"]"#), ("~team-b", "team-a", "no tenant matches"),
        ] as [(String, String?, String)]
    )
    func `a pattern chooses among the tenants of the caller`(
        header: String,
        token: String?,
        expected: String
    ) async throws {
        try await TestNode().serve(
            authentication: token == nil ? .header : TokenOfTenants.authentication
        ) { client async throws in
            for tenant in ["team-a", "team-b", "team-*", "ops"] {
                let series: Labels = ["__name__": "m", "of": tenant]
                #expect(
                    try await client.push(
                        [(series, [(TestNode.now, 1)])],
                        tenant: tenant,
                        token: tenant
                    ).status == 204
                )
            }
            let answer = try await client.send(.get, "/api/v1/label/of/values", tenant: header) {
                $0[.authorization] = token.map { "Bearer \($0)" }
            }
            #expect(answer.body.contains(expected), "\(answer)")
            let single = try await client.send(.get, "/api/v1/query?query=m", tenant: "~op*") {
                $0[.authorization] = "Bearer ops"
            }
            #expect(single.body.contains(#""__tenant_id__":"ops""#), "\(single)")
            #expect(try await client.push([], tenant: "~ops", token: "ops").status == 400)
        }
    }
}
