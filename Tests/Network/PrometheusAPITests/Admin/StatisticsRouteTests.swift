import ClusterInterface
import MetricsModel
import Testing

@testable import PrometheusAPI

/// The statistics of tenants, in the form that scripts for Cortex read.
@Suite struct StatisticsRouteTests {
    @Test func `each series of a tenant counts once, however many copies there are`() async throws {
        let api = TenantStatisticsAPI(replicationFactor: 3) { tenant in
            ClusterStatistics(
                tenants: tenant == .anonymous
                    ? [
                        TenantStatistics(
                            tenant: .anonymous,
                            seriesCount: 3000,
                            activeSeriesCount: 1500,
                            sampleRate: 600,
                            ingesterCount: 4
                        )
                    ] : []
            )
        }
        try await Client.serve(api.routes, authentication: .header) { client async throws in
            for path in ["/api/v1/user_stats", "/api/prom/user_stats"] {
                let answer = try await client.get(path, tenant: "anonymous")
                #expect(
                    answer.body
                        == #"{"ingestionRate":200,"numSeries":1000,"APIIngestionRate":200,"#
                        + #""RuleIngestionRate":0,"activeSeries":500,"loadedBlocks":0,"#
                        + #""queriedIngesters":4}"#
                )
                let other = try await client.get(path, tenant: "other")
                #expect(other.status == 200 && other.body.contains(#""numSeries":0"#))
                #expect(try await client.get(path).status == 401)
                #expect(try await client.get(path, tenant: "a|b").status == 400)
            }
        }
    }

    @Test func `a tenant's statistics are not given while an ingester is missing`() async throws {
        let api = TenantStatisticsAPI(replicationFactor: 3) { _ in
            ClusterStatistics(
                tenants: [TenantStatistics(tenant: .anonymous, seriesCount: 5, ingesterCount: 1)],
                missing: ["ingester-a", "ingester-b"]
            )
        }
        try await Client.serve(api.routes) { client async throws in
            let one = try await client.get("/api/v1/user_stats")
            #expect(one.status == 503)
            #expect(one.body.contains("these ingesters do not answer: ingester-a, ingester-b"))
            let all = try await client.get("/all_user_stats")
            #expect(all.body.hasPrefix(#"[{"userID":"anonymous","ingestionRate":0,"numSeries":5,"#))
        }
    }

    @Test func `an ingester lists its tenants, those with the most series first`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            for (tenant, count) in [("small", 1), ("large", 3)] {
                for number in 0..<count {
                    let series: Labels = ["__name__": "m", "n": "\(number)"]
                    let pushed = try await client.push(
                        [(series, [(TestNode.now, 1)])],
                        tenant: tenant
                    )
                    #expect(pushed.status == 204)
                }
            }
            for path in ["/ingester/all_user_stats", "/distributor/all_user_stats"] {
                let answer = try await client.get(path)
                let tenants = answer.body.matches(of: /"userID":"(\w+)"/).map {
                    String($0.output.1)
                }
                #expect(tenants.sorted() == ["large", "small"], "\(answer.body)")
                #expect(answer.body.contains(#""numSeries":3"#))
                #expect(answer.body.contains(#""activeSeries":1"#))
            }
            #expect(
                try await client.get("/ingester/all_user_stats").body
                    .hasPrefix(#"[{"userID":"large""#)
            )
        }
    }
}
