import Ruling
import Testing

@Suite struct RecordingOrderTests {
    private func rules(_ expressions: [(name: String, expression: String)]) throws -> [Rule] {
        let rules = expressions.map { "  - {record: \"\($0.name)\", expr: '\($0.expression)'}" }
        return try RuleFile(yaml: "groups:\n- name: g\n  rules:\n" + rules.joined(separator: "\n"))
            .groups[0].rules
    }

    @Test func `rules come after those whose results they read`() throws {
        let rules = try rules([
            ("sum:all", #"sum({__name__=~"sum:.+",__name__!="sum:all"})"#),
            ("sum:b", "sum:a offset 5m + on() b"), ("c", "up"), ("sum:a", "sum(rate(a[5m]))"),
        ])
        let order = try RecordingOrder(rules).positions.map { rules[$0].name }
        #expect(order == ["c", "sum:a", "sum:b", "sum:all"])
    }

    @Test(arguments: [
        ([("a", "up"), ("b", "b offset 1m + a")], ["b"]),
        ([("a", "b"), ("b", "c"), ("c", "b")], ["b", "c"]),
    ])
    func `rules that read their own results are refused`(
        expressions: [(String, String)],
        names: [String]
    ) throws {
        let rules = try rules(expressions)
        let error = #expect(throws: RecordingOrder.Cycle.self) { try RecordingOrder(rules) }
        #expect(error?.names == names)
    }
}
