import TestSupport
import Testing

extension IntegrationTests {
    @Suite(.enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"))
    struct ManualSnippetTests {}
}

extension IntegrationTests.ManualSnippetTests {
    @Test func `each YAML snippet is valid for Engram, or belongs to another program`() throws {
        let blocks = try ManualPage.all().flatMap(\.blocks).filter {
            ["yaml", "yml"].contains($0.language)
        }
        let kinds = Set(blocks.map { YAMLSnippet(text: $0.text).kind })
        #expect(kinds == Set(YAMLSnippet.Kind.allCases))
        for block in blocks {
            #expect(throws: Never.self, "\(block.location)") {
                try YAMLSnippet(text: block.text).check()
            }
        }
    }

    @Test(arguments: [
        "mistake: {retention: 1d}",
        "limits: {retention: mistake}",
        "overrides: {team-a: {mistake: 1}}",
        "groups: [{name: mistake, rules: [{record: a, expr: '('}]}]",
        "objectives: [{name: mistake}]",
        "mistake: 1\nremote_write: []",
    ])
    func `a snippet with a mistake fails the check`(text: String) {
        let error = #expect(throws: TestSupportError.self) { try YAMLSnippet(text: text).check() }
        #expect(String(describing: error).contains("mistake"))
    }
}
