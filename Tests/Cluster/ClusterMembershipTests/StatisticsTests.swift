import ClusterInterface
import MetricsModel
import Testing

@testable import ClusterMembership

@Suite struct StatisticsTests {
    /// A directory with two ingesters that have the same tenants, one unreachable ingester and one missing ingester.
    private struct Directory: IngesterDirectory {
        func readers() -> ReadSet {
            ReadSet(
                members: [
                    .init(instance: "a", domain: 0, client: SmallIngester()),
                    .init(instance: "b", domain: 1, client: SmallIngester()),
                    .init(instance: "c", domain: 2, client: UnreachableIngester(reason: "gone")),
                ],
                missing: [.init(instance: "aa", domain: 3)],
                tolerated: 1
            )
        }
    }

    @Test func `the numbers of all ingesters that answer are added up`() async throws {
        let found = await Directory().statistics(of: nil)
        #expect(found.missing == ["aa", "c"])
        #expect(found.tenants.map(\.tenant.name) == ["large", "small"])
        #expect(found.tenants.map(\.seriesCount) == [8, 2])
        #expect(found.tenants.map(\.ingesterCount) == [2, 2])
        let one = await Directory().statistics(of: try TenantID("small"))
        #expect(one.tenants.map(\.seriesCount) == [2])
    }
}

/// An ingester that reports one series for the tenant `small` and four for the tenant `large`.
private struct SmallIngester: IngesterClient {
    func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] {
        try [("small", 1), ("large", 4)].map { name, count in
            TenantStatistics(tenant: try TenantID(name), seriesCount: count, ingesterCount: 1)
        }.filter { tenant == nil || $0.tenant == tenant }
    }

    func write(_ batch: WriteBatch) async throws -> WriteAnswer { WriteAnswer() }
    func select(_ request: SelectRequest) async throws -> [SelectedSeries] { [] }
    func series(_ request: SelectRequest) async throws -> [Labels] { [] }
    func labelNames(_ request: SelectRequest) async throws -> [String] { [] }
    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] { [] }
    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] { [] }
    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] { [] }
}
