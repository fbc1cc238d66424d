import TestSupport
import Testing

/// The contract tests run on the kinds of store that are there; a kind that is missing shows here as a skip.
@Suite struct StoreKindTests {
    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `the contract of stores is tested on PostgreSQL`() {
        #expect(StoreKind.available.contains(.postgres))
    }
}
