import ClusterInterface
import MetricsModel
import Scheduling
import TestSupport
import Testing

@testable import Querying

@Suite struct CatalogCacheTests {
    @Test func `a list of blocks is charged for each ingester in its key`() async throws {
        let few = try await charge(ingesters: 1)
        let many = try await charge(ingesters: 101)
        #expect(many - few == 1600)
    }

    /// The bytes that are charged for one empty list of blocks.
    private func charge(ingesters: Int) async throws -> Int {
        let ledger = MemoryLedger()
        let cache = CatalogCache(
            lifetime: .milliseconds(100),
            size: 1 << 20,
            clock: ManualClock(),
            in: ledger
        )
        let names = (0..<ingesters).map { "ingester-\($0)" }
        let catalog = cache.catalog(of: MemoryStore(), after: names)
        _ = try await catalog.blocks(of: .anonymous, overlapping: TimeRange(start: 0, end: 1))
        return ledger.size(of: .caches)
    }
}
