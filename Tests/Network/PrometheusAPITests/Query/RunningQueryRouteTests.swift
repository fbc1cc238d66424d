import Foundation
import HTTPTypes
import MetricsModel
import Testing

@testable import PrometheusAPI

/// The lists of running and finished queries.
@Suite struct RunningQueryRouteTests {
    @Test func `a tenant sees its own queries, and operators those of all`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            for tenant in ["a", "a", "b"] {
                let answer = try await client.send(
                    .get,
                    "/api/v1/query?query=up%7Bjob=%22\(tenant)%22%7D",
                    tenant: tenant
                ) {
                    $0[.userAgent] = "Grafana/12"
                    if let name = HTTPField.Name("X-Dashboard-Uid") { $0[name] = "over\"view" }
                    if let name = HTTPField.Name("X-Panel-Id") { $0[name] = "7" }
                }
                #expect(answer.status == 200)
            }
            let own = try await client.get("/api/v1/status/top_queries", tenant: "a")
            #expect(own.status == 200)
            #expect(own.body.hasPrefix(#"{"status":"success","data":[{"count":2,"cpu":"#))
            #expect(own.body.contains(#""kind":"instant","tenant":"a","query":"up{job=\"a\"}""#))
            #expect(
                own.body.contains(
                    #""user_agent":"Grafana/12","dashboard":"over\"view","panel":"7""#
                )
            )
            #expect(!own.body.contains(#""tenant":"b""#))
            let all = try await client.get("/querier/active_queries/top")
            #expect(all.body.contains(#""tenant":"a""#) && all.body.contains(#""tenant":"b""#))
            let one = try await client.get("/querier/active_queries/top?limit=1")
            #expect(one.body.components(separatedBy: "count").count == 2)
            for path in ["/api/v1/status/active_queries", "/querier/active_queries"] {
                let active = try await client.get(path, tenant: "a")
                #expect(active.body == #"{"status":"success","data":[]}"#)
            }
        }
    }

    @Test func `a request without a query is not among the expensive ones`() async throws {
        try await TestNode().serve { client async throws in
            for path in ["query", "query?query=%20", "query_range?query=&start=1&end=2&step=1"] {
                #expect(try await client.get("/api/v1/\(path)").status == 400)
            }
            let top = try await client.get("/api/v1/status/top_queries")
            #expect(top.body == #"{"status":"success","data":[]}"#)
        }
    }

    @Test func `what does not run cannot be cancelled`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            let path = "/prometheus/api/v1/status/active_queries/cancel"
            #expect(try await client.post(path, "id=12", tenant: "a").status == 404)
            #expect(try await client.post(path, "id=x", tenant: "a").status == 400)
            #expect(try await client.post(path, tenant: "a").status == 400)
            #expect(try await client.post("/querier/active_queries/cancel", "id=12").status == 404)
        }
    }
}
