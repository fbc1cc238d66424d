import ClusterInterface
import Foundation
import MetricsModel
import Querying
import Testing

@testable import PrometheusAPI

/// The status requests that Prometheus clients send in addition to their queries.
@Suite struct StatusRouteTests {
    @Test(arguments: [
        ("rules", #"{"groups":[]}"#), ("alerts", #"{"alerts":[]}"#),
        ("targets", #"{"activeTargets":[],"droppedTargets":[],"droppedTargetCounts":{}}"#),
        ("targets/metadata", "[]"), ("scrape_pools", #"{"scrapePools":[]}"#),
        ("alertmanagers", #"{"activeAlertmanagers":[],"droppedAlertmanagers":[]}"#),
        ("status/walreplay", #"{"min":0,"max":0,"current":0}"#),
        (
            "status/flags",
            #"{"query.lookback-delta":"5m","query.max-concurrency":"20","#
                + #""query.max-samples":"50000000","query.timeout":"2m"}"#
        ),
    ])
    func `tools get the answer of a Prometheus that only stores and queries`(
        name: String,
        data: String
    ) async throws {
        try await TestNode().serve { client async throws in
            for prefix in QueryAPI.prefixes {
                let answer = try await client.get("\(prefix)/\(name)")
                #expect(answer.status == 200)
                #expect(answer.body == #"{"status":"success","data":\#(data)}"#)
            }
        }
    }

    private static func times(every interval: Int64, from start: Int64) -> [(Int64, Double)] {
        stride(from: start, through: TestNode.now, by: Int(interval)).map { ($0, 1) }
    }

    @Test(arguments: [("up", 15_000, "15s"), ("up", 60_003, "1m"), ("jobs_total", 250, "250ms")])
    func `the scrape interval is that of the samples`(
        metric: String,
        interval: Int64,
        text: String
    ) async throws {
        try await TestNode().serve { client async throws in
            let start = TestNode.now - 8 * interval
            let series: [(Labels, [(Int64, Double)])] = [
                (["__name__": metric, "job": "a"], Self.times(every: interval, from: start)),
                // This target has missed three of every four scrapes.
                (["__name__": metric, "job": "b"], Self.times(every: 4 * interval, from: start)),
            ]
            #expect(try await client.push(series).status == 204)
            let answer = try await client.get("/api/v1/status/config")
            let yaml = #"{"yaml":"global:\n  scrape_interval: \#(text)\n"}"#
            #expect(answer.body == #"{"status":"success","data":\#(yaml)}"#)
        }
    }

    @Test func `a tenant without samples has the scrape interval of Prometheus' defaults`()
        async throws
    {
        try await TestNode().serve { client async throws in
            let answer = try await client.get("/api/v1/status/config")
            #expect(answer.body.contains("scrape_interval: 1m"))
        }
    }

    @Test(arguments: [(0, "100y"), (15 * 86_400_000, "15d"), (5_400_000, "1h30m")])
    func `the runtime information has the retention of the tenant`(
        milliseconds: Int64,
        text: String
    ) async throws {
        let retention = Retention(now: { TestNode.now }, of: { _ in milliseconds })
        let parts = TestNode().parts { $0.retention = retention }
        try await Client.serve(parts.routes) { client async throws in
            let answer = try await client.get("/api/v1/status/runtimeinfo")
            #expect(answer.body.contains(#""storageRetention":"\#(text)""#), "\(answer.body)")
            #expect(answer.body.contains(#""startTime":"2023-11-14T22:13:20Z""#))
        }
    }

    private struct Features: Decodable { var data: [String: [String: Bool]] }

    @Test func `features are those that are on for the tenant`() async throws {
        var limits = TenantLimits()
        limits.promqlFeatures = ["promql-experimental-functions"]
        let table = LimitsTable(overrides: [try TenantID("curious"): limits])
        try await TestNode(limits: table).serve(authentication: .header) { client async throws in
            func features(_ tenant: String?) async throws -> [String: [String: Bool]] {
                let answer = try await client.get("/prometheus/api/v1/features", tenant: tenant)
                return try JSONDecoder().decode(Features.self, from: Data(answer.body.utf8)).data
            }
            let (usual, curious) = (try await features(nil), try await features("curious"))
            #expect(usual["promql_functions"]?["rate"] == true)
            #expect(usual["promql_functions"]?["mad_over_time"] == false)
            #expect(curious["promql_functions"]?["mad_over_time"] == true)
            #expect(usual["promql_operators"]?["topk"] == true)
            #expect(usual["promql_operators"]?[">="] == true)
            #expect(usual["promql"]?["fill"] == false)
        }
    }

    /// If the build information has the key `features`, Grafana assumes a Mimir server and offers to edit rules.
    @Test func `without rules that can be edited, Grafana sees a Prometheus`() async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.get("/api/v1/status/buildinfo")
            #expect(!answer.body.contains("features"))
        }
    }
}
