import Foundation
import TestSupport
import Testing

@testable import ConfigurationText
@testable import Settings

@Suite struct ConfigurationReferenceTests {
    /// `docs/reference/configuration.md` of this checkout.
    private var page: URL {
        Checkout.file("docs/reference/configuration.md")
    }

    /// With `ENGRAM_WRITE_DOCS=1` this writes the page instead: that is what `make docs` runs.
    @Test func `the page docs/configuration is up to date`() throws {
        let expected = ConfigurationReference.markdown()
        if ProcessInfo.processInfo.environment["ENGRAM_WRITE_DOCS"] == "1" {
            try expected.write(to: page, atomically: true, encoding: .utf8)
        }
        let found = (try? String(contentsOf: page, encoding: .utf8)) ?? ""
        #expect(
            found == expected,
            "docs/reference/configuration.md is out of date: run `make docs`"
        )
    }

    @Test func `the examples in docs/access are valid`() throws {
        let access = Checkout.file("docs/operation/access.md")
        let blocks = try String(contentsOf: access, encoding: .utf8).split(separator: "```yaml\n")
            .dropFirst().compactMap { $0.split(separator: "```").first.map(String.init) }
        let files = blocks.filter { $0.contains("auth:") }
        #expect(files.count == 3)
        for text in files {
            let loaded = try withFile(text) { try load(.engram, ["--config", $0]) }
            #expect(loaded.settings.auth.mode == .token)
        }
    }

    @Test func `every key has an entry with its names and its default`() {
        let text = ConfigurationReference.markdown()
        for key in ConfigurationKey.all {
            #expect(text.contains("\n### `\(key.name)`\n\n\(key.documentation)\n"))
            #expect(
                text.contains("\n- Flag `\(key.flag)`, variable `\(key.environmentVariable)`\n")
            )
        }
        #expect(
            text.contains(
                """
                - Default: `127.0.0.1:9009` (engram), `:9010` (engram-distributor), \
                `:9020` (engram-ingester), `:9030` (engram-querier)
                """
            )
        )
    }
}
