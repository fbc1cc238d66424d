import Ruling
import Testing

@testable import PrometheusAPI

@Suite struct RuleBodyTests {
    private static let selector = #"a{b=~`\pL{10}`}"#

    @Test(arguments: [
        "name: g\nrules:\n- {record: r, expr: '\(selector)'}",
        "{name: o, target: 99, total: '\(selector)', bad: b}",
        "objectives:\n- {name: o, target: 99, total: '\(selector)', bad: b}",
        """
        apiVersion: pyrra.dev/v1alpha1
        kind: ServiceLevelObjective
        metadata: {name: o}
        spec:
          target: '99'
          window: 4w
          indicator: {ratio: {total: {metric: '\(selector)'}, errors: {metric: b}}}
        """,
    ])
    func `no regular expression is compiled after the time limit`(yaml: String) throws {
        #expect(
            try RuleBody.parse(yaml, RequestMemory(), withinSeconds: 600).documents.count == 1
        )
        let error = #expect(throws: APIError.self) {
            try RuleBody.parse(yaml, RequestMemory(), withinSeconds: 0)
        }
        #expect(error?.message.hasPrefix("checking the rules takes more than 0 seconds") == true)
    }

    @Test(arguments: [
        "{name: g, rules: [{record: r, expr: 'b + SELECTOR'}]}",
        "{name: o, target: 99, total: 'SELECTOR', bad: b}",
        "objectives:\n- {name: o, target: 99, total: b, bad: 'SELECTOR'}",
    ])
    func `a selector with more than 1000 matchers is refused`(template: String) throws {
        let accepted = template.replacing("SELECTOR", with: Self.longSelector(matcherCount: 1000))
        #expect(try RuleBody.parse(accepted, RequestMemory()).documents.count == 1)
        let refused = template.replacing("SELECTOR", with: Self.longSelector(matcherCount: 1001))
        let error = #expect(throws: APIError.self) { try RuleBody.parse(refused, RequestMemory()) }
        let reason = "a selector has 1001 matchers including the metric name, but the limit is 1000"
        #expect(error?.message.contains(reason) == true)
    }

    @Test func `a stored group or a file with too many matchers still loads`() throws {
        let yaml =
            "{name: g, rules: [{record: r, expr: '\(Self.longSelector(matcherCount: 1001))'}]}"
        #expect(try RuleGroupDocument(yaml: yaml).group.rules.count == 1)
        #expect(try RuleFile(yaml: "groups: [\(yaml)]").groups.count == 1)
    }

    private static func longSelector(matcherCount: Int) -> String {
        "a{" + (1..<matcherCount).map { "l\($0)=\"v\"" }.joined(separator: ",") + "}"
    }

    @Test func `a cancelled request compiles no regular expression`() async {
        await #expect(throws: CancellationError.self) {
            try await Task {
                withUnsafeCurrentTask { $0?.cancel() }
                let yaml = "name: g\nrules:\n- {record: r, expr: '\(Self.selector)'}"
                _ = try RuleBody.parse(yaml, RequestMemory())
            }.value
        }
    }
}
