import RuleScripts
import Ruling
import Testing

@Suite struct RuleTestFileTests {
    private func failures(_ test: String, checkCount: Int = 1) async throws -> [String] {
        let rules = "groups: [{name: g, rules: [{alert: Down, expr: up == 0}]}]"
        let run = RuleTestRun(
            try RuleTestFile(yaml: "tests: [{\(test)}]"),
            groups: try RuleFile(yaml: rules).groups
        )
        let result = await run.run()
        #expect(result.checkCount == checkCount)
        return result.failures
    }

    @Test(arguments: [
        "input_series: [{series: up, values: null}, {series: down}], promql_expr_test: [{expr: up, exp_samples: ~}]",
        "input_series: [{series: up, values: 0 0}], alert_rule_test: [{alertname: Down, exp_alerts: [{exp_labels: {pod: null}}]}]",
        "promql_expr_test: [{expr: 1500000, eval_time: 0, exp_samples: [{value: 1_500_000}]}]",
        "promql_expr_test: [{expr: -1/0, exp_samples: [{value: -.inf}]}]",
        "promql_expr_test: [{<<: {expr: time()}, eval_time: 1m, exp_samples: [{value: 60}]}]",
        "start_timestamp: 1_600_000_000, input_series: [{series: up, values: 0 0}], promql_expr_test: [{expr: timestamp(up), eval_time: 1m, exp_samples: [{value: 1600000060}]}]",
        "start_timestamp: 2020-09-13T14:26:40+02:00, promql_expr_test: [{expr: time(), exp_samples: [{value: 1600000000}]}]",
        // In a rule test, an alert is not kept firing when the samples of its series stop.
        "input_series: [{series: up, values: 0 0}], alert_rule_test: [{eval_time: 10m, alertname: Down, exp_alerts: []}]",
        "input_series: [{series: up, values: 0}], alert_rule_test: [{alertname: Down, exp_alerts: [{exp_labels: {alertname: Old}}]}]",
        "alert_rule_test: [{alertname: Unknown}]",
    ])
    func `a test passes that passes in promtool`(
        test: String
    ) async throws {
        #expect(try await failures(test) == [])
    }

    @Test func `a subquery without a step has that of the evaluations`() async throws {
        let check =
            "{expr: 'count_over_time(vector(1)[95s:])', eval_time: 5m, exp_samples: [{value: 10}]}"
        let yaml = "{evaluation_interval: 10s, tests: [{promql_expr_test: [\(check)]}]}"
        #expect(await RuleTestRun(try RuleTestFile(yaml: yaml), groups: []).run().failures == [])
    }

    @Test func `a check may be years away if the evaluations are few`() async throws {
        let yaml =
            "{evaluation_interval: 100d, tests: [{promql_expr_test: [{expr: time(), eval_time: 400d, exp_samples: [{value: 34560000}]}]}]}"
        let result = await RuleTestRun(try RuleTestFile(yaml: yaml), groups: []).run()
        #expect(result.failures == [] && result.checkCount == 1)
    }

    @Test func `all failed checks of a test are reported`() async throws {
        let checks = ["0m", "5m"].map {
            "{eval_time: \($0), alertname: Down, exp_alerts: [{exp_labels: {a: b}}]}"
        }
        #expect(
            try await failures(
                "alert_rule_test: [\(checks.joined(separator: ", "))]",
                checkCount: 2
            ).count == 2
        )
    }

    @Test func `a label that only looks like the expected one fails the check`() async throws {
        let test =
            "input_series: [{series: 'up{a=\"\u{e9}\"}', values: 0}], "
            + "alert_rule_test: [{alertname: Down, exp_alerts: [{exp_labels: {a: e\u{301}}}]}]"
        #expect(try await failures(test).count == 1)
    }

    @Test(arguments: [
        (
            "tests:\n\t- name: a",
            "2:1: found character that cannot start any token; indent with spaces, not with tabs"
        ),
        ("tests:\n- alert_rule_tests: []", #"2:3: a test has no field "alert_rule_tests""#),
        (
            "tests:\n- promql_expr_test: [{eval_time: 1m}]",
            "2:22: a check of an expression has no expr"
        ),
        ("group_eval_order: [g, g]", "1:1: group_eval_order has a name twice"),
        ("tests: {}", "1:8: tests must be a list"),
        (
            "tests: []\n---\ntests: []",
            "2:1: a second YAML document starts here; only one is allowed"
        ),
        ("# nothing", "1:1: the file is empty"),
    ])
    func `a mistake is named with line and cause`(yaml: String, message: String) {
        let error = #expect(throws: RuleFileError.self) { try RuleTestFile(yaml: yaml) }
        #expect(error?.description == message)
    }
}
