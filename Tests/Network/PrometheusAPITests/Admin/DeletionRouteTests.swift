import ClusterInterface
import EmbeddedStorage
import Foundation
import HTTPTypes
import MetricsModel
import StorageSchema
import Testing

@testable import PrometheusAPI

/// Provides an embedded store in a temporary file for a single test.
enum TemporaryStore {
    static func with(_ body: (EmbeddedStore) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "engram-api-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let store = try EmbeddedStore(path: folder.appending(path: "engram.db").path)
        do {
            try await store.migrate()
            try await body(store)
        } catch {
            await store.close()
            throw error
        }
        await store.close()
    }
}

@Suite struct DeletionRouteTests {
    private static let path = "/prometheus/api/v1/admin/tsdb/delete_series"

    /// Runs the body with a client of a node on which the tenants `a` and `b` have one series each.
    private func serve(_ body: @Sendable @escaping (Client) async throws -> Void) async throws {
        try await TemporaryStore.with { store in
            var parts = TestNode().parts()
            parts.deletions = DeletionAPI(try #require(parts.query), store: store)
            try await Client.serve(parts.routes, authentication: .header) { client async throws in
                for tenant in ["a", "b"] {
                    let series: Labels = ["__name__": "up"]
                    let answer = try await client.push(
                        [(series, [(TestNode.now - 1000, 1), (TestNode.now, 1)])],
                        tenant: tenant
                    )
                    #expect(answer.status == 204)
                }
                try await body(client)
            }
        }
    }

    @Test func `a dry run counts, and a deletion request is listed for its tenant`() async throws {
        try await serve { client async throws in
            let preview = try await client.post(Self.path, "match[]=up&dry_run=1", tenant: "a")
            #expect(preview.status == 200)
            #expect(preview.body.contains(#""series":1,"samples":2"#), "\(preview.body)")
            let list = "/api/v1/admin/tsdb/deletions"
            #expect(try await client.get(list, tenant: "a").body.contains(#""data":[]"#))

            let deletion = try await client.send(.put, Self.path + "?match[]=up", tenant: "a")
            #expect(deletion.status == 204)
            #expect(deletion.headers[try #require(.init("X-Engram-Deletion"))] == "1")
            let listed = try await client.get(list, tenant: "a").body
            #expect(listed.contains(#""number":1"#) && listed.contains(#""selectors":["up"]"#))
            #expect(try await client.get(list, tenant: "b").body.contains(#""data":[]"#))
        }
    }

    @Test(arguments: ["selectors", "regular expressions"])
    func `a full backlog refuses the requests of its tenant until it is processed`(
        cause: String
    ) async throws {
        let selector =
            cause == "selectors"
            ? "{a=\"\(String(repeating: "x", count: 16_000))\"}" : #"{a=~"[a-z]{100}"}"#
        try await TemporaryStore.with { store in
            var parts = TestNode().parts()
            parts.deletions = DeletionAPI(try #require(parts.query), store: store)
            let tenant = try TenantID("a")
            for _ in 0..<6 {
                _ = try await store.order(
                    Array(repeating: selector, count: 64),
                    of: tenant,
                    in: .all
                )
            }
            try await Client.serve(parts.routes, authentication: .header) { client async throws in
                let refusal = try await client.post(Self.path, "match[]=up", tenant: "a")
                #expect(refusal.status == 429 && refusal.body.contains(cause))
                #expect(try await client.post(Self.path, "match[]=up", tenant: "b").status == 204)
                let pending = try await store.deletionsInForce(of: tenant, overlapping: .all)
                #expect(pending.count == 6)
                for deletion in pending { try await store.advance(deletion, to: .done) }
                #expect(try await client.post(Self.path, "match[]=up", tenant: "a").status == 204)
            }
        }
    }

    @Test func `the backlog takes exactly its limit, including a request that is not stored yet`()
        async throws
    {
        try await TemporaryStore.with { store in
            let backlog = DeletionBacklog(store, try #require(TestNode().parts().query).querier)
            let empty = SeriesDeletion(tenant: .anonymous, number: 0, selectors: [""], range: .all)
            func send(_ size: Int, meanwhile: () async throws -> Void = {}) async throws {
                let selectors = [String(repeating: "x", count: size - empty.size)]
                _ = try await backlog.admit(selectors, of: .anonymous) {
                    try await meanwhile()
                    return try await store.order(selectors, of: .anonymous, in: .all)
                }
            }
            try await send(DeletionBacklog.maximumSize - 1000) {
                await #expect(throws: APIError.self) { try await send(1001) }
                try await send(400)
            }
            await #expect(throws: APIError.self) { try await send(601) }
            try await send(600)
            let pending = try await store.deletionsInForce(of: .anonymous, overlapping: .all)
            #expect(pending.map(\.size).reduce(0, +) == DeletionBacklog.maximumSize)
        }
    }

    @Test func `a tenant is deleted under both names, and what is left is counted`() async throws {
        try await serve { client async throws in
            for prefix in ["/purger", "/compactor"] {
                let answer = try await client.post("\(prefix)/delete_tenant", tenant: "a")
                #expect(answer.status == 200)
                let status = try await client.get("\(prefix)/delete_tenant_status", tenant: "a")
                #expect(status.body.hasPrefix(#"{"tenant_id":"a","blocks_deleted":true,"rows":{"#))
            }
        }
    }

    @Test(
        arguments: [
            ("match[]=up", nil, 401), ("match[]=up", "a|b", 400), ("", "a", 400),
            ("match[]=%7B", "a", 400), ("match[]=up&start=99999999999", "a", 400),
            ("match[]=up&dry_run=x", "a", 400), ("match[]=up&dry_run", "a", 400),
            ("match[]=up&dry", "a", 400), ("match[]=up&--dry-run", "a", 400),
            ("match[]=up&dryRun=true", "a", 400), ("match[]=up&from=1", "a", 400),
            ("match[]=up&to=1", "a", 400), ("match[]=up&Start=1", "a", 400),
            ("match[]=up&end_time=1", "a", 400), ("match[]=up&extra_label=a=b", "a", 400),
            ("match[]=up&dyr_run=1", "a", 400), ("match[]=up&amp;dry_run=1", "a", 400),
            (#"match[]=up&{"dry_run":true}"#, "a", 400), ("match[]=up&tenant=b", "a", 400),
            ("match[]=up&strat=1600000000", "a", 400),
            ("match[]=up&edn=2020-01-01T00:00:00Z", "a", 400),
            ("match[]=up&end=1600000000000", "a", 400),
            ("match[]=up&end=1600000000000000", "a", 400),
            ("match[]=up&end=1600000000000000000", "a", 400),
            ("match[]=up&amp;start=1", "a", 400), ("match[]=up&X-Scope-OrgID=b", "a", 400),
            ("match[]=up&dry_run=&dry_run=1", "a", 200),
            ("match[]=up&dry_run=0&dry_run=1", "a", 200),
        ] as [(String, String?, Int)]
    )
    func `a wrong request deletes nothing`(
        form: String,
        tenant: String?,
        status: Int
    ) async throws {
        try await serve { client async throws in
            #expect(try await client.post(Self.path, form, tenant: tenant).status == status)
            let list = try await client.get("/api/v1/admin/tsdb/deletions", tenant: "a")
            #expect(list.body.contains(#""data":[]"#))
        }
    }

    @Test(arguments: ["dry_run=1", "match[]=up", "end=1", "tenant_id=b"])
    func `a tenant is not deleted if the request asks for less`(form: String) async throws {
        try await serve { client async throws in
            #expect(try await client.post("/purger/delete_tenant", form, tenant: "a").status == 400)
            let list = try await client.get("/api/v1/admin/tsdb/deletions", tenant: "a")
            #expect(list.body.contains(#""data":[]"#))
        }
    }

    @Test func `parameters that restrict nothing are ignored`() async throws {
        try await serve { client async throws in
            let form =
                "match[]=up&timeout=30s&_=1&token=x&endpoint=a&dry_run="
                + "&env=prod&id=7&tenant=a&end=9999999999999"
            #expect(try await client.post(Self.path, form, tenant: "a").status == 204)
        }
    }

    @Test func `a selector with too many matchers is refused, as in a dry run`() async throws {
        try await serve { client async throws in
            func form(_ count: Int) -> String {
                let matchers = (1..<count).map { "a!=%22\($0)%22" }.joined(separator: ",")
                return "match[]=up&match[]=up%7B\(matchers)%7D"
            }
            let preview = try await client.post(Self.path, form(1001) + "&dry_run=1", tenant: "a")
            let refusal = try await client.post(Self.path, form(1001), tenant: "a")
            #expect(refusal.status == 400 && refusal.body.contains("1001 matchers"))
            #expect(refusal.status == preview.status && refusal.body == preview.body)
            let list = try await client.get("/api/v1/admin/tsdb/deletions", tenant: "a")
            #expect(list.body.contains(#""data":[]"#))
            let accepted = try await client.post(Self.path, form(1000), tenant: "a")
            #expect(accepted.status == 204)
        }
    }
}
