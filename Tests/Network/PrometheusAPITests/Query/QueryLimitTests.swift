import ClusterInterface
import HTTPTypes
import MetricsModel
import Testing

@testable import PrometheusAPI

/// Limits of tenants on their queries.
@Suite struct QueryLimitTests {
    /// Checks the answer of a node with two series.
    private func expect(
        _ path: String,
        _ status: Int,
        _ text: String,
        headers: [String: String] = [:],
        with change: (inout TenantLimits) throws -> Void
    ) async throws {
        var limits = TenantLimits()
        try change(&limits)
        try await TestNode(limits: LimitsTable(defaults: limits)).serve { client async throws in
            for job in ["a", "b"] {
                let labels: Labels = ["__name__": "up", "job": job]
                #expect(try await client.push([(labels, [(TestNode.now, 1)])]).status == 204)
            }
            let answer = try await client.send(.get, "/api/v1/\(path)") {
                for (name, value) in headers {
                    if let name = HTTPField.Name(name) { $0[name] = value }
                }
            }
            #expect(answer.status == status)
            #expect(answer.body.contains(text), "\(answer.body)")
        }
    }

    @Test func `a range query may not be longer than its tenant's limit`() async throws {
        let path = "query_range?query=up&start=1699996400&end=1700000000&step=60"
        try await expect(path, 200, "matrix") { $0.maxQueryLengthMilliseconds = 3_600_000 }
        let refusal = "(query length: 1h, max_query_length: 1m)"
        try await expect(path, 422, refusal) { $0.maxQueryLengthMilliseconds = 60_000 }
        // The difference of these times needs more than 64 bits.
        let endless = "query_range?query=up&start=-9000000000000000&end=9000000000000000&step=60"
        try await expect(endless, 422, "max_query_length") {
            $0.maxQueryLengthMilliseconds = 60_000
        }
    }

    @Test func `labels are searched in the last part of a long range`() async throws {
        let path = "label/job/values?start=0"
        try await expect(path, 200, #"["a","b"]"#) { $0.maxQueryLengthMilliseconds = 60_000 }
        let early = path + "&end=1699999000"
        try await expect(early, 200, "[]") { $0.maxQueryLengthMilliseconds = 60_000 }
        let earliest = "label/job/values?start=-9000000000000000&end=-9000000000000000"
        try await expect(earliest, 200, "[]") { $0.maxQueryLengthMilliseconds = 60_000 }
    }

    @Test(arguments: ["series", "labels", "label/job/values"])
    func `a list has a warning only if its range was shortened`(path: String) async throws {
        var limits = TenantLimits()
        limits.maxQueryLengthMilliseconds = 60_000
        try await TestNode(limits: LimitsTable(defaults: limits)).serve { client async throws in
            for (range, isShortened) in [
                ("", true), ("&start=1699999939", true), ("&start=1699999940", false),
                ("&start=1699999000&end=1699999060", false),
            ] {
                let answer = try await client.get("/api/v1/\(path)?match[]=up\(range)")
                #expect(answer.status == 200)
                #expect(answer.body.contains("max_query_length") == isShortened, "\(range)")
            }
        }
    }

    @Test(arguments: [
        "query?query=up", "series?match[]=up", "labels", "status/tsdb", "query_exemplars?query=up",
    ])
    func `reads of a tenant can be blocked`(path: String) async throws {
        try await expect(path, 422, "queries of tenant anonymous are blocked (limits.blockReads)") {
            $0.blockReads = true
        }
    }

    @Test func `writes of a tenant can be blocked`() async throws {
        var limits = TenantLimits()
        limits.blockWrites = true
        try await TestNode(limits: LimitsTable(defaults: limits)).serve { client async throws in
            let answer = try await client.push([(["__name__": "up"], [(TestNode.now, 1)])])
            #expect(answer.status == 403)
            #expect(answer.body.hasPrefix("writes_blocked: writes of this tenant are blocked"))
            #expect(answer.headers[.retryAfter] == nil)
            #expect(try await client.get("/api/v1/query?query=up").body.contains("[]"))
            for query in ["", "?reason=writes_blocked"] {
                let refused = try await client.get("/api/v1/discarded" + query)
                #expect(refused.body.contains(#""reason":"writes_blocked""#), "\(refused.body)")
                #expect(refused.body.contains(#""limit":"limits.blockWrites""#), "\(refused.body)")
            }
            let others = try await client.get("/api/v1/discarded?reason=rate_limited")
            #expect(others.body.contains(#""data":[]"#), "\(others.body)")
        }
    }

    @Test func `a query may not read more series than its tenant's limit`() async throws {
        let path = "query?query=up"
        try await expect(path, 200, "vector") { $0.maxFetchedSeriesPerQuery = 2 }
        let refusal = "reads 2 series, and max_fetched_series_per_query is 1"
        try await expect(path, 422, refusal) { $0.maxFetchedSeriesPerQuery = 1 }
        try await expect("query?query=count(up)", 422, refusal) { $0.maxFetchedSeriesPerQuery = 1 }
    }

    @Test func `a query may not read more samples than its tenant's limit`() async throws {
        let path = "query?query=up"
        try await expect(path, 200, "vector") { $0.maxSamplesPerQuery = 2 }
        let refusal = "reads 2 samples, and max_samples_per_query is 1"
        try await expect(path, 422, refusal) { $0.maxSamplesPerQuery = 1 }
    }

    @Test func `a range query may not have more steps than its tenant's limit`() async throws {
        let path = "query_range?query=up&start=1699990000&end=1700000000&step="
        try await expect(path + "10", 200, "matrix") { $0.maxPointsPerSeries = 1000 }
        let refusal = "exceeded maximum resolution of 1,000 points per timeseries"
        try await expect(path + "9.9", 400, refusal) { $0.maxPointsPerSeries = 1000 }
        try await expect(path + "0.5", 200, "matrix") { $0.maxPointsPerSeries = 20_000 }
    }

    @Test(arguments: [
        ("query?query=up", ["User-Agent": "Grafana/12"], 422),
        ("query?query=up", ["User-Agent": "curl/8"], 200),
        ("query?query=up", ["X-Dashboard-Uid": "abc", "X-Panel-Id": "7"], 422),
        ("query?query=up", ["X-Dashboard-Uid": "abc", "X-Panel-Id": "8"], 200),
        ("query?query=up%20%2B%20down", [:], 422), ("labels?match[]=down", [:], 422),
        ("series?match[]=up", [:], 422), ("labels?match[]=up", [:], 200),
        ("label/job/values?match[]=up", [:], 422),
        // A range query matches `rules[3]` below, whose action is `.slow`, so the query is not refused.
        ("query_range?query=up&start=1699990000&end=1700000000&step=10", [:], 200),
    ])
    func `queries are refused by kind, text, client and panel`(
        path: String,
        headers: [String: String],
        status: Int
    ) async throws {
        let refusal = "queries like this one are refused for tenant anonymous"
        try await expect(path, status, status == 422 ? refusal : "success", headers: headers) {
            var rules = [QueryRule](repeating: QueryRule(), count: 6)
            rules[0].userAgent = try SearchPattern("^Grafana")
            (rules[1].dashboard, rules[1].panel) = ("abc", "7")
            rules[2].text = try SearchPattern("down")
            (rules[3].kind, rules[3].action) = (.range, .slow)
            rules[4].kind = .series
            rules[5].kind = .labelValues
            $0.queryRejection.rules = rules
            $0.queryRejection.isEnabled = true
        }
    }

    @Test func `a response may not be larger than its tenant's limit`() async throws {
        try await expect("labels", 200, "job") { $0.maxQueryResponseSize = 1000 }
        try await expect("labels", 422, "max_query_response_size is 10") {
            $0.maxQueryResponseSize = 10
        }
    }

    @Test(arguments: [
        ("query?explain=1", "cannot be explained"), ("query?trace=1", "cannot be explained"),
        ("format_query", "to be formatted"),
    ])
    func `a wide query deep in a tree is not printed`(path: String, refusal: String) async throws {
        try await TestNode().serve { client async throws in
            for (count, status) in [(100, 200), (12_000, 422)] {
                let query =
                    "label_join(a,'a','a'" + String(repeating: ",'a'", count: count) + ")"
                    + String(repeating: "*2", count: 200)
                let answer = try await client.post("/api/v1/" + path, "query=" + query)
                #expect(answer.status == status && answer.body.contains(refusal) == (status == 422))
            }
        }
    }

    @Test func `a plan that repeats a long label name is not explained`() async throws {
        let query =
            "sum by(\(String(repeating: "x", count: 100_000)))(a"
            + String(repeating: " unless on() a", count: 100) + ")"
        try await TestNode().serve { client async throws in
            #expect(
                try await client.post("/api/v1/query?explain=1", "query=" + query).status == 422
            )
            #expect(try await client.post("/api/v1/query", "query=" + query).status == 200)
        }
    }

    @Test(arguments: ["query?query=", "series?match[]=", "labels?match[]="])
    func `a selector may have a thousand matchers`(path: String) async throws {
        func selector(_ count: Int) -> String {
            let matchers = (1..<count).map { $0 % 2 == 0 ? "job!=%22x\($0)%22" : "job=%22a%22" }
            return "up%7B" + matchers.joined(separator: ",") + "%7D"
        }
        try await expect(path + selector(1000), 200, "job") { _ in }
        let named = "1001 matchers including the metric name, but the limit is 1000"
        try await expect(path + selector(1001), 422, named) { _ in }
        let nameless = String(selector(1002).dropFirst("up".count))
        try await expect(path + nameless, 422, "1001 matchers, but the limit is 1000") { _ in }
    }
}
