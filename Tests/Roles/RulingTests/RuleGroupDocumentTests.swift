import MetricsModel
import Ruling
import Testing

@Suite struct RuleGroupDocumentTests {
    private static let plain = "name: \"g\"\nrules:\n- alert: \"A\"\n  expr: \"up\"\n"

    private func refusal(_ yaml: String) -> String? {
        #expect(throws: RuleFileError.self) { try RuleGroupDocument(yaml: yaml) }?.description
    }

    @Test(arguments: ["null", "~", "NULL", ""])
    func `a field that is null is stored as without the field`(null: String) throws {
        let yaml = """
            name: g
            interval: \(null)
            query_offset: \(null)
            limit: \(null)
            labels: \(null)
            source_tenants: \(null)
            rules:
            - alert: A
              record: \(null)
              expr: up
              for: \(null)
              keep_firing_for: \(null)
              labels: \(null)
              annotations: \(null)
            """
        #expect(try RuleGroupDocument(yaml: yaml).yaml == Self.plain)
        let file = "groups:\n- " + yaml.replacing("\n", with: "\n  ")
        #expect(try RuleFile(yaml: file).parts.flatMap(\.documents).map(\.yaml) == [Self.plain])
        #expect(try RuleFile(yaml: file).groups.map(\.queryOffset) == [nil])
    }

    @Test func `a group that was stored with the text null is in force, and listed without it`()
        throws
    {
        let stored = """
            name: "g"
            interval: "null"
            query_offset: "~"
            limit: null
            rules:
            - record: "null"
              alert: "A"
              expr: "up"
              for: "null"
              keep_firing_for: "~"
              labels: {}

            """
        #expect(try RuleGroupDocument(yaml: stored).yaml == Self.plain)
        let list = try RuleGroupDocument.yaml([("ns", [stored])])
        #expect(!list.contains("\"null\"") && !list.contains("~"))
        #expect(try RuleGroupDocument.namespaces(list)["ns"]?.map(\.yaml) == [Self.plain])
    }

    @Test func `a label that is null is empty, and one in quotes is a text`() throws {
        let document = try RuleGroupDocument(
            yaml:
                "{name: 'null', rules: [{alert: 'null', expr: up, labels: {a: null, b: ~, c: 'null', d: no}}]}"
        )
        for group in [document.group, try RuleGroupDocument(yaml: document.yaml).group] {
            #expect(group.name == "null" && group.rules[0].name == "null")
            #expect(group.rules[0].labels.map(\.text) == ["", "", "null", "no"])
        }
    }

    @Test func `the stored form has fixed fields, canonical numbers and texts in quotes`() throws {
        let yaml = """
            labels: {team: core}
            limit: 1_500
            evaluation_delay: 0s
            align_evaluation_time_on_interval: no
            interval: 90s
            name: g
            rules:
            - {expr: "up\\n> 1", alert: A, for: 0s, annotations: {a.b: 1}}
            """
        let stored = """
            name: "g"
            interval: 1m30s
            query_offset: 0s
            limit: 1500
            rules:
            - alert: "A"
              expr: |-
                up
                > 1
              annotations:
                "a.b": "1"
            labels:
              team: "core"

            """
        #expect(try RuleGroupDocument(yaml: yaml).yaml == stored)
        #expect(try RuleGroupDocument(yaml: stored).yaml == stored)
    }

    @Test func `labels and namespaces that only look alike stay apart`() throws {
        let (composed, decomposed) = ("\u{e9}", "e\u{301}")
        let document = try RuleGroupDocument(
            yaml:
                "{name: g, labels: {\(composed): 1}, rules: [{record: a, expr: up, labels: {\(decomposed): 2}}]}"
        )
        #expect(document.group.rules[0].labels.map(\.text) == ["2", "1"])
        let list = try RuleGroupDocument.yaml([
            (composed, [document.yaml]), (decomposed, [document.yaml]),
        ])
        #expect(try RuleGroupDocument.namespaces(list).count == 2)
    }

    @Test(arguments: [
        "{alert: A, expr: used * 100 > 90, annotations: {summary: Research & Development && more}}",
        "{alert: A, expr: up, labels: *team}",
    ])
    func `many stars are taken, as aliases and in texts`(rule: String) throws {
        let yaml =
            "name: g\nlabels: &team {team: a}\nrules:\n"
            + String(repeating: "- \(rule)\n", count: 50)
        let document = try RuleGroupDocument(yaml: yaml)
        #expect(try RuleGroupDocument(yaml: document.yaml).group.rules.count == 50)
    }

    @Test func `a body that aliases would make 121 times as large is refused`() {
        let annotations = (1...10).map { "a\($0): *t" }.joined(separator: ", ")
        let text = String(repeating: "x", count: 100_000)
        let yaml =
            "name: g\nrules:\n- &r {alert: A, expr: up, annotations: {a: &t \(text), \(annotations)}}\n"
            + String(repeating: "- *r\n", count: 10)
        #expect(refusal(yaml) == "6:3: aliases repeat more than 4194304 bytes")
    }

    @Test func `a stored group may be larger than a body`() throws {
        let text = String(repeating: "x", count: 5 << 20)
        let stored =
            "name: \"g\"\nrules:\n- record: \"a\"\n  expr: \"up\"\n  labels:\n    a: \"\(text)\"\n"
        #expect(
            try RuleGroupDocument(yaml: stored).group.rules[0].labels[0].text.utf8.count == 5 << 20
        )
    }

    @Test func `a rule with 30,000 labels is taken`() throws {
        let labels = (0..<30_000).map { "l\($0): a" }.joined(separator: ", ")
        let document = try RuleGroupDocument(
            yaml: "{name: g, rules: [{alert: A, expr: up, labels: {\(labels)}}]}"
        )
        #expect(document.group.rules[0].labels.count == 30_000)
    }

    @Test func `the labels of a group do not multiply with its rules without a limit`() {
        let labels = (0..<2000).map { "l\($0): a" }.joined(separator: ", ")
        let rules = String(repeating: "- {record: a, expr: up}\n", count: 600)
        #expect(
            refusal("name: g\nlabels: {\(labels)}\nrules:\n" + rules)
                == "1:1: the labels of groups take more than 67108864 bytes once they are added to each rule"
        )
    }

    @Test func `a second group in the body is refused, and an empty document is not`() throws {
        #expect(
            refusal(Self.plain + "---\n" + Self.plain)
                == "5:1: a second YAML document starts here; only one is allowed"
        )
        #expect(try RuleGroupDocument(yaml: "---\n" + Self.plain + "---\n").yaml == Self.plain)
    }
}
