import ClusterInterface
import MetricsModel
import Testing

@testable import Ingestion

@Suite struct MemorySharesTests {
    /// For each tenant: `.` may do everything, `n` may not add series, `w` may not write.
    private static func verdicts(_ sizes: [Int], weights: [Int] = []) throws -> String {
        let tenants = try sizes.indices.map { try Fixture.tenant("t\($0)") }
        var uses: [TenantID: MemoryShares.Use] = [:]
        for (index, tenant) in tenants.enumerated() {
            uses[tenant] = .init(size: sizes[index], weight: weights.isEmpty ? 1 : weights[index])
        }
        let shares = MemoryShares(uses, budget: MemoryBudget(limit: 1000))
        return (tenants + [try Fixture.tenant("new")]).map { tenant in
            if shares.refusal(ofWrites: tenant) != nil { return "w" }
            return shares.refusal(ofNewSeries: tenant) == nil ? "." : "n"
        }.joined()
    }

    @Test(
        arguments: [
            ([], "."), ([899], ".."), ([900], "n."), ([1000], "w."), ([800, 99], "..."),
            ([800, 100], "n.."), ([900, 100], "w.."), ([450, 450], "nn."), ([520, 490], "wn."),
            // Tenants that use little leave their share to the others.
            ([500, 390, 4, 3, 3], "n....."),
            // The reserve is for those with less than their share, and has an end.
            ([1000, 249], "w.."), ([1000, 250], "www"),
        ] as [([Int], String)]
    )
    func `only tenants with more than their share are refused`(
        sizes: [Int],
        expected: String
    ) throws {
        #expect(try Self.verdicts(sizes) == expected)
    }

    @Test func `a tenant with more weight has a larger share`() throws {
        #expect(try Self.verdicts([600, 300]) == "n..")
        #expect(try Self.verdicts([600, 300], weights: [3, 1]) == ".n.")
    }
}
