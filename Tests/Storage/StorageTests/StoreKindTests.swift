import TestSupport
import Testing

/// Shows a skipped test if PostgreSQL is not installed, because the contract tests then silently leave it out.
@Suite struct StoreKindTests {
    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `the contract of stores is tested on PostgreSQL`() {
        #expect(StoreKind.available.contains(.postgres))
    }
}
