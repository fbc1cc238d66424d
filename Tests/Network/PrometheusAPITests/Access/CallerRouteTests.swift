import AccessControl
import ClusterInterface
import HTTPTypes
import MetricsModel
import NIOCore
import Querying
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Access for a caller with several tenants, and for the queries of rules that read other tenants.
@Suite(.timeLimit(.minutes(2))) struct CallerRouteTests {
    private static func tokens(_ tenants: [String]) throws -> Authentication {
        let own = try tenants.map { try TenantID($0) }
        return TestTokens(["t": Caller(name: "t", tenants: .only(own), scopes: [.read])])
            .authentication
    }

    @Test(arguments: [(65, true), (2, false)])
    func `routes that need no tenant serve a caller with more tenants than a query may read`(
        count: Int,
        allowsFederation: Bool
    ) async throws {
        var parts = TestNode().parts()
        parts.web = WebAPI(facts: .init(version: "1", authentication: "token", takesWrites: true))
        try await Client.serve(
            parts.routes,
            authentication: try Self.tokens((1...count).map { "t\($0)" }),
            allowsFederation: allowsFederation
        ) { client async throws in
            func get(_ path: String, tenant: String? = nil) async throws -> Client.Answer {
                try await client.send(.get, path, tenant: tenant) {
                    $0[.authorization] = "Bearer t"
                }
            }
            let caller = try await get("/ui/caller")
            #expect(caller.status == 200 && caller.body.contains("\"t\(count)\"]"))
            #expect(try await get("/api/v1/format_query?query=1").status == 200)
            #expect(try await get("/ui/caller", tenant: "other").status == 403)
            #expect(try await get("/api/v1/query?query=1").status == 400)
            #expect(try await get("/api/v1/query?query=1", tenant: "t2").status == 200)
        }
    }

    @Test func `the query of a rule belongs to the tenant of the rule, not to its sources`()
        async throws
    {
        let (events, source) = AsyncStream.makeStream(of: LoopbackServer.Event.self)
        let querier = Querier(
            settings: QueryingSettings(),
            directory: SlowIngester(events: source),
            store: MemoryStore(),
            workers: InlineWorkers()
        )
        let api = QueryAPI(
            querier: querier,
            limits: LimitsTable(),
            version: "1",
            now: { TestNode.now }
        )
        let rule = Task {
            try? await TenantQuerier(querier: querier, limits: LimitsTable())
                .evaluate("slow", of: TenantID("ops"), reading: [TenantID("a")], at: TestNode.now)
        }
        for await _ in events { break }
        let shown = #""tenant":"a","rule_tenant":"ops","query":"slow""#
        let none = #"{"status":"success","data":[]}"#
        try await Client.serve(api.runningRoutes, authentication: .header) { client async throws in
            let path = "/api/v1/status/active_queries"
            #expect(try await client.get(path, tenant: "a").body == none)
            #expect(try await client.get(path, tenant: "ops").body.contains(shown))
            #expect(try await client.post(path + "/cancel", "id=1", tenant: "a").status == 404)
            #expect(try await client.post(path + "/cancel", "id=1", tenant: "ops").status == 200)
        }
        #expect(await rule.value == nil)
        try await Client.serve(api.runningRoutes, authentication: .header) { client async throws in
            let path = "/api/v1/status/top_queries"
            #expect(try await client.get(path, tenant: "a").body == none)
            #expect(try await client.get(path, tenant: "ops").body.contains(shown))
            #expect(try await client.get("/querier/active_queries/top").body.contains(shown))
        }
    }
}
