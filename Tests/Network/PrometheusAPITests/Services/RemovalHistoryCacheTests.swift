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
            let losses = LossCopy(store: store, maximumAge: 0, revision: { 0 }, uptime: { 0 })
            func makeCache() -> RemovalHistoryCache {
                RemovalHistoryCache(
                    store.retention,
                    losses: losses,
                    clock: clock,
                    in: MemoryLedger()
                )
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
                    let isNoticed = Bool.random(using: &random)
                    if isNoticed {
                        try await store.record(
                            DataLoss(
                                tenant: nil,
                                range: TimeRange(start: 0, end: 1),
                                cause: .objectsUnknown
                            )
                        )
                        try await losses.refresh()
                        for (tenant, policy) in zip(tenants, policies) {
                            _ = try await cache.history(of: tenant, under: policy)
                        }
                    }
                    try await store.objectCatalog.noteRecovered(
                        SeriesDeletion(tenant: tenant, number: 0, selectors: [], range: .all)
                    )
                    try await store.objectCatalog.finishRecovery(leaving: UnknownObjects())
                    try await losses.refresh()
                    if !isNoticed { clock.advance(by: RemovalHistoryCache.lifetime) }
                }
                for (tenant, policy) in zip(tenants, policies) {
                    let expected = try await makeCache().history(of: tenant, under: policy)
                    #expect(try await cache.history(of: tenant, under: policy) == expected)
                }
            }
        }
    }
}
