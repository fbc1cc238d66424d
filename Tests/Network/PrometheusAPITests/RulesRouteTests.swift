import ClusterInterface
import Foundation
import MetricsModel
import RuleScripts
import Ruling
import Testing

@testable import PrometheusAPI

@Suite struct RulesRouteTests {
    private static let rules = """
        groups:
        - name: a
          interval: 30s
          rules:
          - record: one
            expr: vector(1)
            labels: {team: core}
          - alert: Fires
            expr: one > 0
            keep_firing_for: 2m
            labels: {severity: page}
            annotations: {summary: "v {{ $value }}"}
        - name: b
          rules:
          - alert: Waits
            expr: vector(35)
            for: 5m
          - alert: Fails
            expr: up[5m]
        """

    /// Evaluates two rule groups, and runs the body with a client of the routes that show them.
    private func serve(_ body: @Sendable @escaping (Client) async throws -> Void) async throws {
        let tenant = MemoryTenant()
        let evaluator = GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: RulingSettings(),
            clock: { 1_700_000_000.5 }
        )
        var groups: [EvaluatedGroup] = []
        for group in try RuleFile(yaml: Self.rules).groups {
            var state = GroupState()
            state.adapt(to: group)
            let time: Int64 = 1_700_000_000_000
            _ = try await evaluator.evaluate(group, of: .anonymous, &state, at: time)
            groups.append(
                EvaluatedGroup(
                    namespace: "f.yml",
                    group: group,
                    state: state,
                    interval: group.interval ?? 60_000
                )
            )
        }
        let evaluated = groups
        try await Client.serve(RulesAPI { _ in evaluated }.routes(isConfigurable: true), body)
    }

    @Test func `a rule without series for a day says since when`() async throws {
        let yaml = "groups: [{name: g, rules: [{record: a, expr: misspelled}]}]"
        let group = try #require(try RuleFile(yaml: yaml).groups.first)
        let tenant = MemoryTenant()
        let evaluator = GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: RulingSettings(),
            clock: { 0 }
        )
        var state = GroupState()
        state.adapt(to: group)
        for time: Int64 in [0, 86_400_000] {
            _ = try await evaluator.evaluate(group, of: .anonymous, &state, at: time)
        }
        let evaluated = EvaluatedGroup(namespace: "f", group: group, state: state, interval: 1)
        try await Client.serve(RulesAPI { _ in [evaluated] }.routes(isConfigurable: true)) {
            client in
            let answer = try await client.get(Self.path)
            #expect(answer.body.contains(#""noSeriesSince":"1970-01-01T00:00:00.000Z""#))
        }
    }

    @Test(arguments: [("a%2B", 200), ("(.*a)%7B1000%7D", 422)])
    func `a selector that is too costly for the labels of the rules is refused`(
        pattern: String,
        status: Int
    ) async throws {
        let label = Rule.Field(name: "x", text: String(repeating: "a", count: 2000))
        let rule = Rule(kind: .recording, name: "r", expression: "up", labels: [label])
        let group = RuleGroup(name: "g", rules: Array(repeating: rule, count: 200))
        var state = GroupState()
        state.adapt(to: group)
        let evaluated = EvaluatedGroup(namespace: "f", group: group, state: state, interval: 1)
        try await Client.serve(RulesAPI { _ in [evaluated] }.routes(isConfigurable: true)) {
            client in
            let answer = try await client.get(Self.path + "?match[]=%7Bx=~%22\(pattern)%22%7D")
            #expect(
                answer.status == status && answer.body.contains("too costly") == (status == 422)
            )
        }
    }

    private static let path = "/prometheus/api/v1/rules"

    @Test func `groups have the fields of Prometheus`() async throws {
        try await serve { client in
            let answer = try await client.get(Self.path + "?rule_group=a")
            #expect(answer.status == 200)
            let time = "2023-11-14T22:13:20.500Z"
            let counts =
                #""evaluationsFailed":0,"evaluationsMadeUp":0,"evaluationsMissed":0"#
            let expected = """
                {"status":"success","data":{"groups":[{"name":"a","file":"f.yml","rules":[\
                {"name":"one","query":"vector(1)","labels":{"team":"core"},"health":"ok",\
                "type":"recording","evaluationTime":0,"lastEvaluation":"\(time)",\
                "samplesRead":0,\(counts)},\
                {"name":"Fires","query":"one > 0","labels":{"severity":"page"},"state":"firing",\
                "duration":0,"keepFiringFor":120,"annotations":{"summary":"v {{ $value }}"},\
                "alerts":[{"labels":{"alertname":"Fires","severity":"page","team":"core"},\
                "annotations":{"summary":"v 1"},"state":"firing",\
                "activeAt":"2023-11-14T22:13:20.000Z","value":"1e+00"}],"health":"ok",\
                "type":"alerting","evaluationTime":0,"lastEvaluation":"\(time)",\
                "samplesRead":1,\(counts)}],\
                "interval":30,"limit":0,"evaluationTime":0,"lastEvaluation":"\(time)"}]}}
                """
            // The characters `>` and `&` may be escaped in JSON.
            #expect(answer.body.replacing("\\u003e", with: ">") == expected)
        }
    }

    @Test(arguments: [
        ("", ["one", "Fires", "Waits", "Fails"]),
        ("?type=alert", ["Fires", "Waits", "Fails"]),
        ("?type=record", ["one"]),
        ("?rule_name[]=one&rule_name[]=Waits", ["one", "Waits"]),
        ("?rule_group[]=b&rule_name=one", []),
        ("?file=f.yml&state=pending", ["Waits"]),
        ("?file=other.yml", []),
        ("?health=err", ["Fails"]),
        ("?match[]={severity=\"page\"}&match[]={team=\"core\"}", ["one", "Fires"]),
    ])
    func `filters choose rules`(query: String, names: [String]) async throws {
        try await serve { client in
            let url =
                Self.path
                + query.replacing("{", with: "%7B").replacing("}", with: "%7D")
                .replacing("\"", with: "%22").replacing("[]", with: "%5B%5D")
            let body = try await client.get(url).body
            for name in ["one", "Fires", "Waits", "Fails"] {
                #expect(body.contains("{\"name\":\"\(name)\"") == names.contains(name), "\(name)")
            }
        }
    }

    @Test func `groups come in pages`() async throws {
        try await serve { client in
            let first = try await client.get(Self.path + "?group_limit=1&exclude_alerts=true").body
            #expect(first.contains("\"name\":\"a\"") && !first.contains("\"name\":\"b\""))
            #expect(first.contains("\"alerts\":null"))
            let token = try #require(first.firstMatch(of: /"groupNextToken":"([0-9a-f]+)"/)).output
                .1
            let last = try await client.get(Self.path + "?group_limit=1&group_next_token=\(token)")
            #expect(last.body.contains("\"name\":\"b\"") && !last.body.contains("groupNextToken"))
            for wrong in [
                "?type=x", "?group_limit=0", "?group_next_token=\(token)", "?exclude_alerts=maybe",
                "?group_limit=1&group_next_token=xyz", "?match%5B%5D=%7B", "?state=x",
            ] {
                #expect(try await client.get(Self.path + wrong).status == 400, "\(wrong)")
            }
        }
    }

    @Test func `alerts of all rules are listed`() async throws {
        try await serve { client in
            let body = try await client.get("/api/prom/api/v1/alerts").body
            #expect(
                body.hasPrefix(
                    #"{"status":"success","data":{"alerts":[{"labels":{"alertname":"Fires""#
                )
            )
            #expect(
                body.contains(
                    #""state":"pending","activeAt":"2023-11-14T22:13:20.000Z","value":"3.5e+01""#
                )
            )
        }
    }
}
