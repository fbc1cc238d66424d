import AccessControl
import ClusterInterface
import Compaction
import HTTPTypes
import MetricsModel
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Who gets 200, 401 and 403 from each route, in each mode and with each scope.
@Suite struct AccessTableTests {
    /// The scope that each route needs with `auth.mode: token`; "-" if it needs no token.
    private static let table = """
        write  POST   /api/v1/push

        write  POST   /otlp/v1/metrics
        write  POST   /opentelemetry.proto.collector.metrics.v1.MetricsService/Export
        write  POST   /api/v1/import/prometheus
        write  POST   /api/v1/import
        write  POST   /api/v2/write
        -      GET    /ping
        -      GET    /influx/query
        -      GET    /influx/health

        read   GET    /prometheus/api/v1/query
        read   GET    /prometheus/api/v1/query_range
        read   GET    /prometheus/api/v1/query_exemplars
        read   GET    /prometheus/api/v1/series
        read   GET    /prometheus/api/v1/labels
        read   GET    /prometheus/api/v1/label/{name}/values
        read   GET    /prometheus/api/v1/metadata
        read   GET    /prometheus/federate
        read   GET    /prometheus/api/v1/export
        read   POST   /prometheus/api/v1/read
        read   GET    /prometheus/api/v1/status/days
        read   GET    /prometheus/api/v1/format_query
        read   GET    /prometheus/api/v1/parse_query
        -      GET    /prometheus/api/v1/status/buildinfo
        read   GET    /prometheus/api/v1/status/config
        read   GET    /prometheus/api/v1/status/runtimeinfo
        -      GET    /prometheus/api/v1/status/flags
        -      GET    /prometheus/api/v1/status/walreplay
        read   GET    /prometheus/api/v1/features
        read   GET    /prometheus/api/v1/rules
        read   GET    /prometheus/api/v1/alerts
        -      GET    /prometheus/api/v1/targets
        -      GET    /prometheus/api/v1/targets/metadata
        -      GET    /prometheus/api/v1/scrape_pools
        -      GET    /prometheus/api/v1/alertmanagers
        read   GET    /prometheus/api/v1/search/metric_names
        read   GET    /prometheus/api/v1/search/label_names
        read   GET    /prometheus/api/v1/search/label_values
        read   GET    /prometheus/api/v1/status/tsdb
        read   GET    /prometheus/api/v1/cardinality/label_names
        read   GET    /prometheus/api/v1/cardinality/label_values
        read   GET    /prometheus/api/v1/cardinality/active_series
        read   GET    /prometheus/api/v1/cardinality/metric_use
        read   GET    /prometheus/api/v1/cardinality/days
        read   GET    /prometheus/api/v1/cardinality/bytes
        read   GET    /prometheus/api/v1/services
        read   GET    /prometheus/api/v1/services/kinds
        read   GET    /prometheus/api/v1/services/traces
        read   GET    /prometheus/api/v1/objectives
        read   GET    /prometheus/api/v1/retention
        read   GET    /prometheus/api/v1/retention/dry_run
        read   GET    /prometheus/api/v1/status/active_queries
        read   GET    /prometheus/api/v1/status/top_queries
        read   POST   /prometheus/api/v1/status/active_queries/cancel
        read   GET    /api/v1/user_limits
        read   GET    /api/v1/user-overrides
        read   GET    /api/v1/user_stats
        read   GET    /api/v1/discarded
        read   GET    /metrics

        rules  GET    /prometheus/config/v1/rules
        rules  GET    /prometheus/config/v1/rules/{namespace}
        rules  GET    /prometheus/config/v1/rules/{namespace}/{group}
        rules  POST   /prometheus/config/v1/rules/{namespace}
        rules  DELETE /prometheus/config/v1/rules/{namespace}/{group}
        rules  DELETE /prometheus/config/v1/rules/{namespace}
        rules  GET    /prometheus/config/v1/rules/{namespace}/{group}/history
        rules  POST   /prometheus/config/v1/rules/{namespace}/{group}/rollback

        admin  POST   /prometheus/api/v1/admin/tsdb/delete_series
        admin  GET    /prometheus/api/v1/admin/tsdb/deletions
        admin  POST   /purger/delete_tenant
        admin  GET    /purger/delete_tenant_status
        admin  GET    /api/v1/tenants
        admin  GET    /api/v1/tenants/bytes
        admin  GET    /api/v1/tenants/memory
        admin  POST   /api/v1/user-overrides
        admin  DELETE /api/v1/user-overrides
        admin  GET    /api/v1/user-overrides/history
        admin  POST   /api/v1/user-overrides/rollback
        admin  GET    /distributor/ha_tracker
        admin  POST   /distributor/ha_tracker
        admin  GET    /distributor/all_user_stats
        admin  GET    /ingester/all_user_stats
        admin  GET    /ingester/ring
        admin  POST   /ingester/ring
        admin  POST   /ingester/flush
        admin  GET    /ingester/mode
        admin  POST   /ingester/shutdown
        admin  GET    /querier/active_queries
        admin  GET    /querier/active_queries/top
        admin  POST   /querier/active_queries/cancel
        admin  GET    /compactor/status
        admin  GET    /config
        admin  GET    /runtime_config

        -      GET    /ready
        -      GET    /live
        -      GET    /prometheus/api/v1/openapi.yaml
        -      GET    /

        -      GET    /ui
        -      GET    /ui/{page}
        -      GET    /ui/files/{version}/**
        read   GET    /ui/caller
        """

    private struct Row: Hashable {
        var scope: Scope?
        var method: String
        var path: String
    }

    private static let rows = table.split(separator: "\n").map { line in
        let words = line.split(separator: " ").map(String.init)
        return Row(scope: Scope(rawValue: words[0]), method: words[1], path: words[2])
    }

    /// The routes of all processes, each of which only answers 200.
    private func routes() async throws -> [Route] {
        let node = TestNode()
        var parts = node.parts()
        parts.overrides = OverridesAPI(editor: OverridesRouteTests.Editor())
        parts.compactor = CompactorAPI { CompactionStatus() }
        parts.ring = RingAPI(members: { [] }, forget: { _, _ in nil }, now: { 0 })
        parts.web = WebAPI(facts: .init(version: "", authentication: "", takesWrites: true))
        parts.ingester = IngesterAPI(
            ingester: node.ingester,
            control: .init(isReadOnly: { false }, setReadOnly: { _ in }, leave: { true })
        )
        let query = try #require(parts.query)
        try await TemporaryStore.with { store in
            parts.deletions = DeletionAPI(query, store: store)
            parts.ruleConfiguration = RuleConfigurationAPI(
                store: store,
                limits: LimitsTable(),
                onChange: { _ in }
            )
        }
        return parts.routes.map { route in
            var copy = Route(
                route.methods,
                route.paths,
                for: route.access,
                scope: route.scope,
                showsOnlyVisible: route.showsOnlyVisible,
                route.summary,
                answers: [200: "always"],
                failure: route.failure
            ) { _, _ in .text("") }
            copy.otherScope = route.otherScope
            return copy
        }
    }

    private static func send(
        _ client: Client,
        _ method: HTTPRequest.Method,
        _ path: String,
        _ credentials: HTTPField?,
        tenant: String? = nil
    ) async throws -> Int {
        let path = path.split(separator: "/", omittingEmptySubsequences: false).map {
            $0.hasPrefix("{") ? "job" : String($0)
        }.joined(separator: "/")
        return try await client.send(method, path, tenant: tenant) { headers in
            if let credentials { headers.append(credentials) }
        }.status
    }

    @Test func `the table has every route`() async throws {
        let found = try await routes().map {
            Row(scope: $0.scope, method: $0.methods[0].rawValue, path: $0.paths[0])
        }
        #expect(Set(found) == Set(Self.rows))
        #expect(found.count == Self.rows.count)
        let alsoForReaders = try await routes().filter { $0.otherScope != nil }
        #expect(alsoForReaders.allSatisfy { $0.otherScope == .read && $0.methods == [.get] })
        let base = "/prometheus/config/v1/rules"
        #expect(
            alsoForReaders.map { $0.paths[0] } == [
                base, base + "/{namespace}", base + "/{namespace}/{group}",
            ]
        )
    }

    @Test(arguments: Credentials.Kind.allCases)
    func `each path and method of a route needs its scope, whatever says who calls`(
        kind: Credentials.Kind
    ) async throws {
        let routes = try await routes()
        let credentials = try Credentials(kind)
        try await Client.serve(
            routes,
            authentication: credentials.authentication,
            isLive: kind == .meshIdentity
        ) { client async throws in
            for route in routes {
                for (path, method) in route.paths.flatMap({ path in
                    route.methods.map { (path, $0) }
                }) {
                    func check(_ field: HTTPField?, _ scope: Scope?) async throws {
                        let status = try await Self.send(client, method, path, field, tenant: "a")
                        let expected =
                            route.scope == nil
                                || scope.map([route.scope, route.otherScope].contains) == true
                            ? 200 : scope == nil ? 401 : 403
                        let client = scope?.rawValue ?? "none"
                        #expect(status == expected, "\(method) \(path) with \(client)")
                    }
                    try await check(nil, nil)
                    try await check(credentials.wrong, nil)
                    for (scope, field) in credentials.fields { try await check(field, scope) }
                }
            }
        }
    }

    @Test func `a token for one tenant does not open routes about all tenants`() async throws {
        let routes = try await routes()
        let caller = Caller(name: "a", tenants: .only([.anonymous]), scopes: Set(Scope.allCases))
        let tokens = TestTokens(["a": caller])
        try await Client.serve(routes, authentication: tokens.authentication) {
            client async throws in
            for route in routes {
                let status = try await Self.send(
                    client,
                    route.methods[0],
                    route.paths[0],
                    HTTPField(name: .authorization, value: "Bearer a")
                )
                let expected = route.access == .operators ? 403 : 200
                #expect(status == expected, "\(route.paths[0])")
            }
        }
    }

    @Test func `without tokens, every route answers, and some only if a tenant is named`()
        async throws
    {
        let routes = try await routes()
        for (mode, tenant) in [
            (.none(.anonymous), nil), (.header, "a"), (.header, nil),
        ] as [(Authentication, String?)] {
            try await Client.serve(routes, authentication: mode) { client async throws in
                for route in routes {
                    let status = try await Self.send(
                        client,
                        route.methods[0],
                        route.paths[0],
                        nil,
                        tenant: tenant
                    )
                    var expected = 200
                    if case .header = mode, tenant == nil,
                        route.access == .tenant || route.access == .tenants
                    {
                        expected = 401
                    }
                    #expect(status == expected, "\(route.paths[0]) in mode \(mode)")
                }
            }
        }
    }
}
