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
