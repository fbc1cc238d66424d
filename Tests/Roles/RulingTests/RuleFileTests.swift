import MetricsModel
import Ruling
import Testing

@Suite struct RuleFileTests {
    @Test(arguments: [("delta", false), ("cumulative", true)])
    func `a recorded series is no series of deltas`(temporality: String, isKept: Bool) {
        let rule = Rule(kind: .recording, name: "r", expression: "x")
        let labels = rule.recordedLabels(of: ["__temporality__": temporality])
        #expect(
            labels
                == (isKept ? ["__name__": "r", "__temporality__": temporality] : ["__name__": "r"])
        )
    }

    @Test func `a file has groups with recording and alerting rules`() throws {
        let file = try RuleFile(
            yaml: """
                groups:
                - name: node
                  interval: 1m30s
                  query_offset: 0s
                  limit: 5
                  labels: {team: core, severity: none}
                  rules:
                  - record: job:up:sum
                    expr: sum  by(job) (up)
                    labels: {tier: 1}
                  - alert: InstanceDown
                    expr: up == 0
                    for: 5m
                    keep_firing_for: 1h
                    labels: {severity: page}
                    annotations: {summary: "{{ $labels.instance }} is down"}
                """
        )
        let group = try #require(file.groups.first)
        #expect(group.name == "node" && group.interval == 90_000 && group.limit == 5)
        #expect(group.queryOffset == 0)
        let (record, alert) = (group.rules[0], group.rules[1])
        #expect(record.kind == .recording && record.name == "job:up:sum")
        #expect(record.expression == "sum by (job) (up)")
        #expect(record.labels.texts == ["team": "core", "severity": "none", "tier": "1"])
        #expect(alert.kind == .alerting && alert.pendingTime == 300_000)
        #expect(alert.keepFiringTime == 3_600_000)
        #expect(alert.labels.texts == ["team": "core", "severity": "page"])
        #expect(alert.annotations.texts == ["summary": "{{ $labels.instance }} is down"])
    }

    @Test func `everything that is wrong is reported with its place`() {
        let yaml = """
            groups:
            - name: g
              intervall: 1m
              rules:
              - alert: A
                expr: up ==
              - record: r
                expr: up
                for: 5m
              - alert: B
                expr: up
                labels: {x: "{{ $labl.x }}"}
            - name: g
              interval: 60
            """
        let error = #expect(throws: RuleFileError.self) { try RuleFile(yaml: yaml) }
        let expected = [
            #"3:3: a group has no field "intervall""#,
            #"6:11: group "g", rule 1, "A": could not parse expression: 1:6: parse error: unexpected end of input"#,
            #"7:13: group "g", rule 2, "r": invalid field 'for' in recording rule"#,
            #"10:5: group "g", rule 3, "B": label "x": template: line 1: undefined variable "$labl""#,
            #"14:13: interval: not a valid duration string: "60""#,
            #"13:3: groupname: "g" is repeated in the same file"#,
        ]
        #expect(error?.description == expected.joined(separator: "\n"))
    }

    @Test func `aliases that multiply end with an error`() {
        var yaml = "groups:\n- name: g\n  rules:\n  - &r {record: r, expr: up, labels: &l {"
        yaml += (0..<1000).map { "l\($0): a" }.joined(separator: ", ") + "}}\n"
        yaml += String(repeating: "  - *r\n", count: 1000)
        let error = #expect(throws: RuleFileError.self) { try RuleFile(yaml: yaml) }
        #expect(error?.problems.count == 1)
        #expect(error?.description.contains("more than 1000000 keys and values") == true)
    }

    @Test func `only the first mistakes are listed, and long names are cut`() throws {
        let name = String(repeating: "n", count: 10_000)
        let yaml =
            "groups:\n- name: \(name)\n  rules:\n  - &r {record: '{\(name)', expr: up}\n"
            + String(repeating: "  - *r\n", count: 999)
        let problems = try #require(throws: RuleFileError.self) { try RuleFile(yaml: yaml) }
            .problems
        #expect(problems.count == 101 && problems.last?.reason == "and 900 more mistakes")
        #expect(problems.allSatisfy { $0.description.utf8.count < 1500 })
    }

    private static let groups = "groups: [{name: a, rules: [{record: a, expr: up}]}]"

    private static func resource(_ metadata: String) -> String {
        "{apiVersion: monitoring.coreos.com/v1, kind: PrometheusRule, metadata: {\(metadata)}, spec: {\(groups)}}"
    }

    @Test(
        arguments: [
            (resource("name: x, labels: {a: b}"), ["x"]),
            (
                resource("name: x, namespace: shop") + "\n---\n" + resource("name: y"),
                ["shop/x", "y"]
            ),
            ("{kind: List, items: [\(resource("name: x")), \(resource("name: y"))]}", ["x", "y"]),
            (
                "{kind: PrometheusRuleList, items: [{metadata: {name: x}, spec: {\(groups)}}]}",
                ["x"]
            ),
            ("[\(resource("name: x"))]", ["x"]),
            ("namespace: shop\n\(groups)\n---\nnamespace: bank\n\(groups)", ["shop", "bank"]),
            (
                "---\n\(groups)\n---\n\(groups.replacing("name: a", with: "name: b"))\n---\n",
                [nil, nil]
            ),
        ] as [(String, [String?])]
    )
    func `resources, namespaces and further documents are read`(
        yaml: String,
        namespaces: [String?]
    ) throws {
        let file = try RuleFile(yaml: yaml)
        #expect(file.parts.map(\.namespace) == namespaces)
        #expect(file.groups.map(\.rules.count) == namespaces.map { _ in 1 } && file.warnings == [])
    }

    @Test(arguments: [
        ("\(groups)\n---\n\(groups)", #"3:10: groupname: "a" is repeated in the same file"#),
        ("kind: PrometheusRule\n\(groups)", #"2:1: a PrometheusRule has no field "groups""#),
        ("kind: List\nitem: []", #"2:1: a list has no field "item""#),
        ("kind: PrometheusRule\nspec: {group: []}", #"2:8: spec has no field "group""#),
        (
            "kind: ConfigMap",
            #"1:1: the file has no rules: a resource of the kind "ConfigMap" is not a PrometheusRule, and is ignored"#
        ),
    ])
    func `no rules are left out without a word`(yaml: String, message: String) {
        #expect(
            #expect(throws: RuleFileError.self) { try RuleFile(yaml: yaml) }?.description == message
        )
    }

    @Test func `fields of Mimir and Thanos are taken, with a warning if they have no effect`()
        throws
    {
        let file = try RuleFile(
            yaml: """
                kind: Service
                ---
                groups:
                - {name: a, evaluation_delay: 1m, align_evaluation_time_on_interval: true}
                - {name: b, partial_response_strategy: warn}
                - {name: c, partial_response_strategy: ABORT, align_evaluation_time_on_interval: false}
                - {name: d, query_offset: 2m, evaluation_delay: 1m}
                """
        )
        #expect(file.groups.map(\.queryOffset) == [60_000, nil, nil, 120_000])
        #expect(file.warnings.map(\.line) == [1, 4, 5, 7])
    }

    @Test func `a label of a group is a template only for its alerts`() throws {
        let file = try RuleFile(
            yaml:
                "groups: [{name: a, labels: {a: '{{ $value }}'}, rules: [{record: a, expr: up}, {alert: A, expr: up}]}]"
        )
        #expect(file.groups[0].rules.map { $0.labels[0].template != nil } == [false, true])
        let broken = "groups: [{name: a, labels: {a: '{{'}, rules: [{KIND: a, expr: up}]}]"
        _ = try RuleFile(yaml: broken.replacing("KIND", with: "record"))
        #expect(throws: RuleFileError.self) {
            try RuleFile(yaml: broken.replacing("KIND", with: "alert"))
        }
    }
}

extension [Rule.Field] {
    fileprivate var texts: [String: String] {
        Dictionary(map { ($0.name, $0.text) }) { _, last in last }
    }
}
