import ClusterInterface
import EmbeddedStorage
import MetricsModel
import Scheduling
import StorageSchema
import TestSupport
import Testing

@testable import Querying

@Suite struct RemovalHistoryCacheTests {
    @Test(arguments: Effort.seeds(0..<10 as Range<UInt64>))
    func `the cache agrees with the store while policies change and are applied`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let (clock, tenants) = (ManualClock(), try ["a", "b"].map { try TenantID($0) })
        try await TemporaryStore.with { store in
            func makeCache() -> RemovalHistoryCache {
                RemovalHistoryCache(store.retention, clock: clock, in: MemoryLedger())
            }
            let cache = makeCache()
            var policies = tenants.map { _ in RetentionPolicy.forever }
            for time in Int64(0)..<60 {
                let index = Int.random(in: tenants.indices, using: &random)
                let tenant = tenants[index]
                switch Int.random(in: 0..<10, using: &random) {
                case 0...3: policies[index].period = .random(in: 0...3, using: &random)
                case 4...8:
                    try await store.retention.add(
                        AppliedRetention(tenant: tenant, text: policies[index].text, time: time)
                    )
                default:
                    // Only the lifetime of an entry reveals a recovery.
                    try await store.objectCatalog.noteRecovered(
                        SeriesDeletion(tenant: tenant, number: 0, selectors: [], range: .all)
                    )
                    try await store.objectCatalog.finishRecovery(leaving: UnknownObjects())
                    clock.advance(by: RemovalHistoryCache.lifetime)
                }
                for (tenant, policy) in zip(tenants, policies) {
                    let expected = try await makeCache().history(of: tenant, under: policy)
                    #expect(try await cache.history(of: tenant, under: policy) == expected)
                }
            }
        }
    }
}
