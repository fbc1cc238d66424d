import Compaction
import Foundation
import TestSupport
import Testing

@testable import PrometheusAPI

@Suite struct APIReferenceTests {
    /// `docs/reference/api.md` of this checkout.
    private var page: URL {
        Checkout.file("docs/reference/api.md")
    }

    /// With `ENGRAM_WRITE_DOCS=1` this writes the page instead: that is what `make docs` runs.
    @Test func `the page docs/api is up to date`() async throws {
        try await TemporaryStore.with { store in
            let node = TestNode()
            var parts = node.parts()
            parts.overrides = OverridesAPI(editor: OverridesRouteTests.Editor())
            parts.deletions = DeletionAPI(try #require(parts.query), store: store)
            parts.compactor = CompactorAPI { CompactionStatus() }
            parts.ring = RingAPI(members: { [] }, forget: { _, _ in nil }, now: { 0 })
            parts.ruleConfiguration = RuleConfigurationAPI(
                store: store,
                limits: node.limits,
                onChange: { _ in }
            )
            parts.ingester = IngesterAPI(
                ingester: node.ingester,
                control: .init(isReadOnly: { false }, setReadOnly: { _ in }, leave: { true })
            )
            let expected = APIReference.markdown(parts.sections)
            if ProcessInfo.processInfo.environment["ENGRAM_WRITE_DOCS"] == "1" {
                try expected.write(to: page, atomically: true, encoding: .utf8)
            }
            let found = (try? String(contentsOf: page, encoding: .utf8)) ?? ""
            #expect(found == expected, "docs/reference/api.md is out of date: run `make docs`")
        }
    }
}
