import ClusterInterface
import Foundation
import TestSupport
import Testing

@testable import Limits

@Suite struct LimitsPageTests {
    /// `docs/operation/limits.md` of this checkout.
    private var page: URL {
        Checkout.file("docs/operation/limits.md")
    }

    /// With `ENGRAM_WRITE_DOCS=1` this writes the tables instead: that is what `make docs` runs.
    @Test func `the tables of docs/limits are up to date`() throws {
        let found = try String(contentsOf: page, encoding: .utf8)
        let expected = LimitsReference.updating(found)
        #expect(expected.contains("| `maxLabelsSize` | `labels_size_bytes_exceeded` |"))
        if ProcessInfo.processInfo.environment["ENGRAM_WRITE_DOCS"] == "1" {
            try expected.write(to: page, atomically: true, encoding: .utf8)
        } else {
            #expect(
                found == expected,
                "the tables of docs/operation/limits.md are out of date: run `make docs`"
            )
        }
    }

    @Test func `tables replace what stands between their markers, and nothing else`() {
        let page =
            "a\n<!-- table: refusals -->\nA stale table.\n<!-- end -->\n"
            + "b\n<!-- table: other -->\nc\n"
        let updated = LimitsReference.updating(page)
        #expect(updated.hasPrefix("a\n<!-- table: refusals -->\n| Limit |"))
        #expect(updated.hasSuffix(" |\n<!-- end -->\nb\n<!-- table: other -->\nc\n"))
        #expect(!updated.contains("stale"))
        #expect(LimitsReference.updating(updated) == updated)
    }

    @Test func `the example of the page is a valid file`() throws {
        let text = try String(contentsOf: page, encoding: .utf8)
        let example = try #require(text.split(separator: "```yaml\n").dropFirst().first)
        let yaml = try #require(example.split(separator: "```").first)
        let overrides = try TenantOverridesTests.read(String(yaml))
        #expect(overrides.limits["team-a"]?.lateWindowMilliseconds == Int64(3650 * 86_400_000))
        #expect(overrides.limits["team-b"]?.retentionMilliseconds == Int64(90 * 86_400_000))
    }
}
