import HTTPTypes
import Logging
import MetricsModel
import Synchronization
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// The header `X-Scope-OrgID`, for writes and queries.
@Suite struct TenantRouteTests {
    private func series(_ value: Double) -> [(Labels, [(Int64, Double)])] {
        [(["__name__": "up"], [(TestNode.now, value)])]
    }

    @Test func `tenants with the same series see only their own`() async throws {
        let node = TestNode()
        try await node.serve(authentication: .header) { client async throws in
            #expect(try await client.push(series(1), tenant: "a").status == 204)
            #expect(try await client.push(series(2), tenant: "b").status == 204)
            for turn in 0..<2 {
                for (tenant, value) in [("a", "1"), ("b", "2")] {
                    let answer = try await client.get("/api/v1/query?query=up", tenant: tenant)
                    #expect(
                        answer.body.contains(
                            #"[{"metric":{"__name__":"up"},"value":[1700000000,"\#(value)"]}]"#
                        )
                    )
                }
                let other = try await client.get("/api/v1/query?query=up", tenant: "c")
                #expect(other.body.contains(#""result":[]"#))
                // Flush after the first iteration, so that the second one reads from blocks.
                if turn == 0 {
                    #expect(try await client.post("/ingester/flush").status == 204)
                    #expect(node.store.blockCount == 2)
                }
            }
            let both = try await client.get("/api/v1/query?query=up", tenant: "b|a")
            #expect(
                both.body.contains(
                    #"{"__name__":"up","__tenant_id__":"a"},"value":[1700000000,"1"]}"#
                )
            )
            #expect(
                both.body.contains(
                    #"{"__name__":"up","__tenant_id__":"b"},"value":[1700000000,"2"]}"#
                )
            )
        }
    }

    @Test func `operators can list all tenants that have blocks`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            for tenant in ["c", "a", "b"] {
                #expect(try await client.push(series(1), tenant: tenant).status == 204)
            }
            #expect(try await client.post("/ingester/flush").status == 204)
            for (query, names) in [
                ("", #""a","b","c""#), ("?limit=2", #""a","b""#), ("?limit=2&after=b", #""c""#),
            ] {
                let answer = try await client.get("/api/v1/tenants\(query)")
                #expect(answer.body == #"{"status":"success","data":[\#(names)]}"#)
            }
            #expect(try await client.get("/api/v1/tenants?limit=0").status == 400)
            #expect(try await client.get("/api/v1/tenants?after=a%2Fb").status == 400)
        }
    }

    @Test func `a request without its tenant is answered 401`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            for tenant in [nil, ""] {
                let push = try await client.push(series(1), tenant: tenant)
                #expect((push.status, push.body) == (401, "no org id\n"))
                for uri in [
                    "query?query=up", "query_range?query=up&start=1&end=2&step=1",
                    "series?match[]=up", "labels", "label/job/values", "metadata",
                ] {
                    let answer = try await client.get("/api/v1/\(uri)", tenant: tenant)
                    #expect(answer.status == 401)
                    #expect(
                        answer.body
                            == #"{"status":"error","errorType":"bad_data","error":"no org id"}"#
                    )
                }
            }
        }
    }

    @Test(arguments: ["a b", "a/b", "..", "__markers__", String(repeating: "x", count: 151), "é"])
    func `an invalid tenant is refused for writes and queries`(tenant: String) async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            #expect(try await client.push(series(1), tenant: tenant).status == 400)
            #expect(try await client.get("/api/v1/labels", tenant: tenant).status == 400)
        }
    }

    @Test func `a write has one tenant only`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            let answer = try await client.push(series(1), tenant: "a|b")
            #expect(answer.status == 400)
        }
    }

    @Test func `without authentication the header is not read`() async throws {
        try await TestNode().serve { client async throws in
            #expect(try await client.push(series(1), tenant: "a|/").status == 204)
            let answer = try await client.get("/api/v1/query?query=up", tenant: "..")
            #expect(answer.body.contains(#""1""#))
        }
    }

    private static let warning = HTTPField.Name("X-Engram-Warning")

    @Test func `tenants that are ignored are noted once each, and each answer says it`()
        async throws
    {
        let lines = Mutex<[String]>([])
        let logger = Logger(label: "test") { _ in
            NotedLog { line in lines.withLock { $0.append(line) } }
        }
        let ignored = IgnoredTenants(logger: logger)
        let warning = try #require(Self.warning)
        try await Client.serve(TestNode().parts().routes, ignoredTenants: ignored) {
            client async throws in
            for _ in 0..<2 {
                let answer = try await client.push(series(1), tenant: "team-b")
                #expect(answer.status == 204)
                #expect(
                    answer.headers[warning]
                        == "tenant team-b is ignored, as auth.mode is none: all data belong to anonymous"
                )
            }
            // The warning also appears for a tenant in the path, for several tenants, and if the request fails.
            #expect(try await client.get("/t/team-a/api/v1/labels").headers[warning] != nil)
            let failed = try await client.get("/api/v1/query", tenant: "team-a|team-c")
            #expect(failed.status == 400 && failed.headers[warning] != nil)
            for tenant in [nil, "anonymous", "", "no tenant"] {
                let answer = try await client.get("/api/v1/labels", tenant: tenant)
                #expect(answer.headers[warning] == nil, "\(tenant ?? "")")
            }
        }
        #expect(ignored.names == ["team-a", "team-b", "team-c"])
        #expect(lines.withLock { $0 } == ["team-b", "team-a", "team-c"])
    }

    @Test func `only some of very many ignored tenants are remembered`() async throws {
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let ignored = IgnoredTenants(logger: logger)
        try await Client.serve(TestNode().parts().routes, ignoredTenants: ignored) {
            client async throws in
            for number in 0...IgnoredTenants.maximumCount {
                _ = try await client.get("/api/v1/labels", tenant: "t\(number)")
            }
        }
        #expect(ignored.names.count == IgnoredTenants.maximumCount)
    }

    @Test func `without federation a request is for one tenant`() async throws {
        try await Client.serve(
            TestNode().parts().routes,
            authentication: .header,
            allowsFederation: false
        ) { client async throws in
            #expect(try await client.get("/api/v1/labels", tenant: "a").status == 200)
            let refused = try await client.get("/api/v1/labels", tenant: "a|b")
            #expect(refused.status == 400)
            #expect(refused.body.contains("querier.tenantFederation is off"))
        }
    }
}

/// A log handler that calls `note` with the tenant of each warning.
private struct NotedLog: LogHandler {
    let note: @Sendable (String) -> Void
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info

    init(note: @escaping @Sendable (String) -> Void) { self.note = note }

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        if event.level == .warning { note("\(event.metadata?["tenant"] ?? "")") }
    }
}
