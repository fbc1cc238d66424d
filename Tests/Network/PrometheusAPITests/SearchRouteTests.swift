import HTTPTypes
import MetricsModel
import Testing

@testable import PrometheusAPI

@Suite struct SearchRouteTests {
    private static let names = ["go_gc_seconds", "http_requests_total", "process_cpu", "up"]

    private func search(_ path: String, _ expected: String) async throws {
        try await TestNode().serve { client async throws in
            let series: [(Labels, [(Int64, Double)])] = Self.names.map {
                (["__name__": $0, "job": "api"], [(TestNode.now, 1)])
            }
            #expect(try await client.push(series).status == 204)
            let (name, form) = (path.prefix { $0 != "?" }, path.drop { $0 != "?" }.dropFirst())
            for prefix in QueryAPI.prefixes {
                let answer = try await client.get("\(prefix)/search/\(path)")
                #expect(answer.body == expected)
                #expect(answer.headers[.contentType] == "application/x-ndjson; charset=utf-8")
                let posted = try await client.post("\(prefix)/search/\(name)", String(form))
                #expect(posted.body == expected)
            }
        }
    }

    @Test func `results come in batches, and the last line tells whether there are more`()
        async throws
    {
        try await search(
            "metric_names?limit=3&batch_size=2",
            """
            {"results":[{"name":"go_gc_seconds"},{"name":"http_requests_total"}]}
            {"results":[{"name":"process_cpu"}]}
            {"status":"success","has_more":true}

            """
        )
        try await search(
            "label_names",
            """
            {"results":[{"name":"__name__"},{"name":"job"}]}
            {"status":"success","has_more":false}

            """
        )
        try await search(
            "label_values?label=job&search[]=x",
            """
            {"results":[]}
            {"status":"success","has_more":false}

            """
        )
    }

    @Test func `results are sorted by name or score`() async throws {
        try await search(
            "metric_names?search[]=UP&search[]=pc&case_sensitive=false&sort_by=score&include_score=true",
            """
            {"results":[{"name":"up","score":1},{"name":"process_cpu","score":0.374625}]}
            {"status":"success","has_more":false}

            """
        )
        try await search(
            "metric_names?match[]=%7B__name__=~%22up%7Cgo.*%22%7D&sort_by=alpha&sort_dir=dsc",
            """
            {"results":[{"name":"up"},{"name":"go_gc_seconds"}]}
            {"status":"success","has_more":false}

            """
        )
    }

    @Test(arguments: [
        "metric_names?limit=0", "metric_names?fuzz_alg=x", "metric_names?fuzz_threshold=101",
        "metric_names?sort_dir=asc", "metric_names?sort_by=score", "metric_names?sort_by=x",
        "metric_names?start=2&end=1", "label_values", "label_names?case_sensitive=x",
        "label_names?" + (0...32).map { "search[]=\($0)" }.joined(separator: "&"),
    ])
    func `wrong parameters are refused`(path: String) async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.get("/api/v1/search/\(path)")
            #expect(answer.status == 400)
            #expect(answer.body.hasPrefix(#"{"status":"error","errorType":"bad_data""#))
        }
    }

    @Test(
        arguments: [
            ("up", "up", 1), ("go", "go_gc", 1), ("gg", "go_gc", 0.375), ("x", "go_gc", nil),
            ("cg", "go_gc", nil), ("ééa", "xééa", 0.971), ("gc", "go_gc", 0.849),
        ] as [(String, String, Double?)]
    )
    func `a subsequence scores by its runs and gaps`(
        term: String,
        text: String,
        score: Double?
    ) {
        let found = SearchTerm(term, by: .subsequence, threshold: 0).score(of: text)
        #expect(found.map { ($0 * 1000).rounded() } == score.map { ($0 * 1000).rounded() })
    }

    @Test(
        arguments: [
            ("martha", "marhta", 0.9611), ("dwayne", "duane", 0.84), ("dixon", "dicksonx", 0.8133),
            ("abc", "xyz", nil), ("bc", "abcd", 0.55),
        ] as [(String, String, Double?)]
    )
    func `similar texts have the similarity of Winkler`(
        term: String,
        text: String,
        score: Double?
    ) {
        let found = SearchTerm(term, by: .jaroWinkler, threshold: 0.5).score(of: text)
        #expect(found.map { ($0 * 10_000).rounded() } == score.map { ($0 * 10_000).rounded() })
    }
}
