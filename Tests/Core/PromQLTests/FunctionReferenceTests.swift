import Foundation
import PromQL
import TestSupport
import Testing

@Suite struct FunctionReferenceTests {
    /// With `ENGRAM_WRITE_DOCS=1`, which `make docs` sets, this test updates the page instead of checking it.
    @Test func `the page docs/promql lists all functions`() throws {
        let page = Checkout.file("docs/reference/promql.md")
        let text = try String(contentsOf: page, encoding: .utf8)
        let parts = text.components(separatedBy: Self.start)
        let rest = try #require(parts.last).components(separatedBy: Self.end)
        try #require(
            parts.count == 2 && rest.count == 2,
            "a marker is missing in docs/reference/promql.md"
        )
        let expected = [parts[0], Self.start, Self.list, Self.end, rest[1]].joined()
        if ProcessInfo.processInfo.environment["ENGRAM_WRITE_DOCS"] == "1" {
            try expected.write(to: page, atomically: true, encoding: .utf8)
        } else {
            #expect(text == expected, "docs/reference/promql.md is out of date: run `make docs`")
        }
    }

    private static let start = "<!-- functions: `make docs` writes this part -->\n"
    private static let end = "<!-- end of functions -->\n"

    private static var list: String {
        func names(_ functions: [Function]) -> String {
            functions.map { "`\($0.rawValue)`" }.joined(separator: ", ") + "\n"
        }
        return "- Always on: " + names(Function.allCases.filter { !$0.isExperimental })
            + "- Experimental: " + names(Function.allCases.filter(\.isExperimental))
    }
}
