import ClusterInterface
import Distribution
import Ingestion
import MetricsModel
import PrometheusAPI
import RemoteWrite
import TestSupport
import Testing

@Suite struct TenantRoutingTests {
    private static func node(_ overrides: [TenantID: TenantLimits] = [:]) throws -> TestNode {
        var node = TestNode(limits: LimitsTable(overrides: overrides))
        node.distribution.tenantLabels = [try TenantID("mesh"): "ns"]
        node.distribution.maximumLabelTenants = 3
        return node
    }

    private static func series(_ namespaces: String...) -> [(Labels, [(Int64, Double)])] {
        namespaces.map { (["__name__": "m", "ns": $0], [(TestNode.now, 1)]) }
    }

    private static func series(_ count: Int, in namespace: String) -> [(Labels, [(Int64, Double)])]
    {
        (0..<count).map { (["__name__": "m", "ns": namespace, "n": "\($0)"], [(TestNode.now, 1)]) }
    }

    /// Limits with a rule that adds a label of `size` bytes to each series.
    private static func adding(_ size: Int) throws -> TenantLimits {
        var rule = RelabelRule()
        (rule.targetLabel, rule.replacement) = ("added", String(repeating: "x", count: size))
        var limits = TenantLimits()
        limits.relabeling = try Relabeling(rules: [rule], droppedLabels: [])
        return limits
    }

    private static func counts(_ node: TestNode) async throws -> [String] {
        try await node.ingester.statistics(of: nil).map { "\($0.tenant) \($0.seriesCount)" }
            .sorted()
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `each tenant has what a request of its own would store`(seed: UInt64) async throws {
        try await Self.node().serve(authentication: .header) { client async throws in
            var random = SeededGenerator(seed: seed)
            var (whole, own) = ("", [String: String]())
            for number in 0..<40 {
                let value = ["a", "b", "c", "", "not valid", "mesh"][
                    .random(in: 0..<6, using: &random)
                ]
                let exemplar = Bool.random(using: &random) ? " # {id=\"\(number)\"} 1" : ""
                let text =
                    "# TYPE m\(number) counter\nm\(number)_total{ns=\"\(value)\",j=\"x\"} \(number)\(exemplar)\n"
                whole += text
                own[value.count == 1 ? value : "mesh", default: ""] += text
            }
            let path = "/api/v1/import/prometheus"
            #expect(try await client.post(path, whole, tenant: "mesh").status == 204)
            for (tenant, text) in own {
                #expect(try await client.post(path, text, tenant: "own-" + tenant).status == 204)
                for read in [
                    "query?query=%7Bj='x'%7D", "query_exemplars?query=%7Bj='x'%7D", "metadata",
                ] {
                    let expected = try await client.get("/api/v1/" + read, tenant: "own-" + tenant)
                    #expect(expected.status == 200)
                    #expect(
                        try await client.get("/api/v1/" + read, tenant: tenant).body
                            == expected.body
                    )
                }
            }
        }
    }

    @Test func `series of tenants that the token lacks stay with the sender`() async throws {
        let node = try Self.node()
        try await node.serve(authentication: TokenOfTenants.authentication) { client async throws in
            #expect(
                try await client.push(Self.series("a", "b", "c"), tenant: "mesh", token: "mesh.a")
                    .status == 204
            )
        }
        #expect(try await Self.counts(node) == ["a 1", "mesh 2"])
    }

    @Test func `neither a tenant at its rate nor too many tenants hold up the others`() async throws
    {
        var slow = TenantLimits()
        (slow.ingestionRate, slow.ingestionBurstSize) = (1, 1)
        let node = try Self.node([try TenantID("a"): slow])
        try await node.serve(authentication: .header) { client async throws in
            #expect(try await client.push(Self.series("a"), tenant: "mesh").status == 204)
            let limited = try await client.push(Self.series("a", "b"), tenant: "mesh")
            #expect(
                limited.status == 400 && limited.body.hasPrefix("tenant a: dropped 1 "),
                "\(limited)"
            )
            let many = try await client.push(Self.series("c", "d", "b", "e"), tenant: "mesh")
            #expect(
                many.status == 400 && many.body.contains(#"dropped 2 of the samples: "d""#),
                "\(many)"
            )
        }
        #expect(try await Self.counts(node) == ["a 1", "b 1", "c 1"])
    }

    @Test func `the replicas of a sender are deduplicated in each tenant`() async throws {
        var pair = TenantLimits()
        pair.acceptHASamples = true
        let node = try Self.node([try TenantID("mesh"): pair])
        try await node.serve(authentication: .header) { client async throws in
            for replica in ["1", "2"] {
                let series = Self.series("a", "b").map {
                    ($0.setting("cluster", to: "c").setting("__replica__", to: replica), $1)
                }
                #expect(try await client.push(series, tenant: "mesh").status == 204)
            }
        }
        #expect(try await Self.counts(node) == ["a 1", "b 1"])
    }

    @Test func `each tenant may relabel as much as in a request of its own, and a drop is listed`()
        async throws
    {
        // The rules write 60 kB for a and for b, and 120 kB for c.
        var node = try Self.node([
            try TenantID("a"): Self.adding(1000), try TenantID("b"): Self.adding(1000),
            try TenantID("c"): Self.adding(2000),
        ])
        node.distribution.requestLimits.maximumBodySize = 100_000
        try await node.serve(authentication: .header) { client async throws in
            let series = ["c", "a", "b"].flatMap { Self.series(60, in: $0) }
            let answer = try await client.push(series, tenant: "mesh")
            #expect(answer.status == 400, "\(answer)")
            #expect(answer.body.hasPrefix("tenant c: dropped 60 "), "\(answer)")
            let refusals = try await client.get("/api/v1/discarded?reason=too_large", tenant: "c")
            #expect(refusals.body.contains("limits.metricRelabelConfigs"), "\(refusals)")
            #expect(refusals.body.contains(#""count":60"#), "\(refusals)")
        }
        #expect(try await Self.counts(node) == ["a 60", "b 60"])
    }

    @Test
    func `a lone request is accepted although its relabelled parts exceed the in-flight limit`()
        async throws
    {
        let names = (0..<50).map { "t\($0)" }
        let limits = try names.map { (try TenantID($0), try Self.adding(1000)) }
        var node = try Self.node(Dictionary(uniqueKeysWithValues: limits))
        node.distribution.maximumLabelTenants = names.count
        node.distribution.maximumInFlightBytes = 100_000
        try await node.serve(authentication: .header) { client async throws in
            let series = names.flatMap { Self.series(4, in: $0) }
            let answer = try await client.push(series, tenant: "mesh")
            #expect(answer.status == 204, "\(answer)")
        }
        #expect(try await Self.counts(node) == names.map { "\($0) 4" }.sorted())
    }

    @Test func `a tenant that fills its share of an ingester does not hold up the others`()
        async throws
    {
        var ingestion = IngestionSettings()
        ingestion.maximumMemory = 2 << 20
        var node = TestNode(ingestion: ingestion)
        node.distribution.tenantLabels = [try TenantID("mesh"): "ns"]
        try await node.serve(authentication: .header) { client async throws in
            var answer = try await client.push(Self.series("b"), tenant: "mesh")
            for round in 0..<100 where answer.status == 204 {
                let flood = (0..<100).flatMap { number in
                    Self.series("a").map {
                        (
                            $0.setting(
                                "n",
                                to: "\(round)-\(number)" + String(repeating: "x", count: 1000)
                            ), $1
                        )
                    }
                }
                answer = try await client.push(flood + Self.series("b"), tenant: "mesh")
            }
            #expect(
                answer.status == 400 && answer.body.hasPrefix("tenant a: dropped 100 "),
                "\(answer)"
            )
            let refusals = try await client.get(
                "/api/v1/discarded?reason=ingester_memory",
                tenant: "a"
            )
            #expect(refusals.body.contains("ingester.maxMemory"))
        }
    }
}
