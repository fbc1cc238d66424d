import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct RuleTests {}
}

extension IntegrationTests.RuleTests {
    private static let rules = """
        groups:
        - name: g
          interval: 1s
          rules:
          - {record: "one", expr: "vector(1)"}
          - alert: Fires
            expr: one > 0
            annotations: {summary: "is {{ $value }}"}
        """

    /// When the alert began, as the API says; nil if it does not fire.
    private static func start(of alert: String, in client: QueryClient) throws -> String? {
        let body = try client.get("/api/v1/alerts").text
        guard body.contains("\"alertname\":\"\(alert)\""),
            let match = body.firstMatch(of: /"state":"firing","activeAt":"([^"]+)"/)
        else { return nil }
        return String(match.output.1)
    }

    @Test func `rules of a folder go on after a kill, without a gap`() throws {
        let folder = try ScratchFolder("rules")
        try folder.write(Self.rules, to: "a.yml")
        let alertmanager = try DocumentServer("")
        let engram = try EngramProcess.single([
            "--rules-directory", folder.path, "--rules-alertmanagers",
            "http://127.0.0.1:\(alertmanager.port)",
        ])
        try eventually(within: 60, "alert") {
            try Self.start(of: "Fires", in: engram.queries()) != nil
        }
        let start = try Self.start(of: "Fires", in: engram.queries())
        try eventually(within: 60, "notification") { alertmanager.requests > 0 }
        #expect(alertmanager.lastBody.contains(#""summary":"is 1""#))

        engram.killNow()
        try engram.start()
        let evaluations = "engram_rules_evaluations_total"
        try eventually(within: 60, "evaluations") { (try? engram.metric(evaluations)) ?? 0 > 1 }
        #expect(try Self.start(of: "Fires", in: engram.queries()) == start)
        let answer = try engram.send(
            .get("/prometheus/api/v1/query", [("query", "one[10m]")])
        ).text
        let times = answer.matches(of: /\[([0-9.]+),"1"\]/).compactMap { Double($0.output.1) }
        #expect(times.count > 2)
        for (time, next) in zip(times, times.dropFirst()) {
            #expect(abs(next - time - 1) < 0.001, "\(time), \(next)")
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `rules are pushed to a server, evaluated there, and pulled again`() throws {
        let engram = try SharedServers.engram()
        let folder = try ScratchFolder("rules")
        let url = engram.flags
        try folder.write(Self.rules, to: "mine.yml")
        let file = folder.file("mine.yml")
        let difference = try CommandRun(["rules", "diff", file] + url)
        #expect(difference == CommandRun(status: 1, text: "+ mine/g\n"))
        #expect(try CommandRun(["rules", "push", file] + url).status == 0)
        #expect(try CommandRun(["rules", "diff", file] + url) == CommandRun(status: 0, text: ""))
        #expect(
            try CommandRun(["rules", "push", file] + url).text
                == "The server has these rules already.\n"
        )
        try eventually(within: 60, "alert") {
            try Self.start(of: "Fires", in: engram.queries()) != nil
        }

        #expect(try CommandRun(["rules", "pull", folder.file("pulled")] + url).status == 0)
        let pulled = folder.file("pulled/mine.yml")
        #expect(try CommandRun(["rules", "diff", pulled] + url).status == 0)
        try folder.write("groups: []", to: "mine.yml")
        #expect(
            try CommandRun(["rules", "push", file] + url).text == "- mine/g\n1 group deleted\n"
        )
        try eventually(within: 60, "end") {
            try Self.start(of: "Fires", in: engram.queries()) == nil
        }
    }

    @Test func `a file hides a stored group, which the log and the next push say`() throws {
        let (mine, folder) = (try ScratchFolder("mine"), try ScratchFolder("rules"))
        let engram = try EngramProcess.single(["--rules-directory", folder.path])
        let push = [
            "rules", "push", mine.file("a.yml"), "--url", "http://127.0.0.1:\(engram.port)",
        ]
        let rules = "namespace: shop\n" + Self.rules
        try mine.write(rules, to: "a.yml")
        #expect(try CommandRun(push) == CommandRun(status: 0, text: "+ shop/g\n1 group created\n"))
        try folder.write(rules, to: "a.yml")
        try eventually(within: 60, "warning") {
            engram.log.contains("a stored rule group is ignored")
        }
        try mine.write(rules.replacing("one > 0", with: "one > 1"), to: "a.yml")
        let refused = try CommandRun(push)
        #expect(refused.status == 1 && refused.text.contains("rules.directory"), "\(refused.text)")
        try mine.write("{namespace: shop, groups: []}", to: "a.yml")
        let deleted = try CommandRun(push)
        #expect(
            deleted.status == 0 && deleted.text.contains("'g' stays in force"),
            "\(deleted.text)"
        )
        #expect(try engram.stop() == 0)
    }

    @Test
    func `resources are pushed into their namespaces, and pulled into files that can be pushed`()
        throws
    {
        let engram = try SharedServers.engram()
        let folder = try ScratchFolder("rules")
        let url = engram.flags
        let groups = "groups: [{name: g, rules: [{record: a, expr: up}]}, {name: empty, rules: []}]"
        try folder.write(
            "{kind: PrometheusRule, metadata: {name: x, namespace: shop}, spec: {\(groups)}}",
            to: "a.yml"
        )
        try folder.write("namespace: shop/x\n\(groups)", to: "b.yml")
        let twice = try CommandRun(
            ["rules", "push", folder.file("a.yml"), folder.file("b.yml")] + url
        )
        #expect(twice.status == 1 && twice.text.contains("a.yml and in "), "\(twice.text)")
        let push = try CommandRun(["rules", "push", folder.file("a.yml")] + url)
        #expect(
            push.status == 0 && push.text.contains("+ shop/x/g")
                && push.text.contains("shop/x/empty has no rules"),
            "\(push.text)"
        )
        #expect(try CommandRun(["rules", "pull", folder.file("pulled")] + url).status == 0)
        #expect(
            try CommandRun(["rules", "diff", folder.file("pulled/shop%2Fx.yml")] + url)
                == CommandRun(status: 0, text: "")
        )
    }

    @Test func `a tenant above its ingestion rate keeps its recordings and alerts`() throws {
        let folder = try ScratchFolder("rules")
        try folder.write(
            "groups: [{name: g, interval: 1s, rules: [{record: x, expr: m * 2}, {alert: Fires, expr: m == 0}]}]",
            to: "a.yml"
        )
        let engram = try EngramProcess.single([
            "--rules-directory", folder.path, "--limits-ingestion-rate", "1",
        ])
        var request = WriteRequestEncoder()
        for number in 0..<300 {
            request.add(
                ["__name__": "m", "n": "\(number)"],
                timestamp: Moment.now,
                value: Double(number)
            )
        }
        #expect(try engram.send(.push(request.compressed())).status == 204)
        #expect(try engram.send(.push(request.compressed())).status == 429)
        try eventually(within: 60, "alert and recordings") {
            let counts = try engram.queries().instant(
                "count_over_time(x{n='7'}[5m]) > 2",
                at: Moment.now
            )
            return try Self.start(of: "Fires", in: engram.queries()) != nil && counts.count == 1
        }
        #expect(try engram.stop() == 0)
    }

    private static let deployment = Checkout.file("deploy").path

    @Test func `the tests of the rules for Istio pass`() throws {
        let run = try CommandRun(["rules", "test", Self.deployment + "/rules/tests/istio.yml"])
        #expect(run.status == 0 && run.text.contains(" checks passed"), "\(run.text)")
    }

    @Test func `mistakes in rules and failed tests have their place`() throws {
        let folder = try ScratchFolder("rules")
        try folder.write("groups:\n- name: g\n  rules:\n  - {alert: A, expr: up ==}", to: "bad.yml")
        let check = try CommandRun(["rules", "check", folder.file("bad.yml")])
        #expect(
            check.status == 1 && check.text.contains("bad.yml:4:22: group \"g\", rule 1, \"A\"")
        )
        #expect(
            try CommandRun(["rules", "check", folder.path]).text.hasSuffix(": is a directory\n")
        )
        try folder.write(Self.rules, to: "good.yml")
        try folder.write(
            """
            rule_files: ["go*.yml", good.yml]
            tests:
            - promql_expr_test:
              - {expr: one, eval_time: 1m, exp_samples: [{labels: one, value: 2}]}
              alert_rule_test:
              - {alertname: Fires, eval_time: 1m, exp_alerts: [{exp_annotations: {summary: is 1}}]}
            """,
            to: "test.yml"
        )
        let test = try CommandRun(["rules", "test", folder.file("test.yml")])
        #expect(test.status == 1 && test.text.contains("test 1: one at 1m"), "\(test.text)")
        #expect(!test.text.contains("Fires"))
    }
}
