import MetricsModel
import TestSupport
import Testing

@testable import ClusterInterface
@testable import Scheduling

@Suite struct TenantSharesTests {
    private static func shares(_ amounts: [Int], _ weights: [Int]) -> TenantShares {
        var shares = TenantShares()
        for (index, amount) in amounts.enumerated() {
            shares.add(amount, to: .known("t\(index)"), weight: weights[index])
        }
        return shares
    }

    @Test(
        arguments: [
            ([999], [nil]), ([1000], [.limit]), ([900, 100], [.share(900), nil]),
            ([500, 500], [.share(500), .share(500)]), ([520, 490], [.share(510), nil]),
            // Tenants that use little leave their share to the others.
            ([600, 390, 5, 5], [.share(600), nil, nil, nil]),
            // A tenant within its share may push the total above the limit, but by at most 25 %.
            ([1000, 249], [.share(751), nil]), ([1000, 250], [.share(750), .crowded]),
        ] as [([Int], [TenantShares.Refusal?])]
    )
    func `at the limit only tenants with their whole share are refused`(
        amounts: [Int],
        expected: [TenantShares.Refusal?]
    ) {
        let shares = Self.shares(amounts, amounts.map { _ in 1 })
        let found = amounts.indices.map {
            shares.refusal(of: 1, to: .known("t\($0)"), weight: 1, limit: 1000)
        }
        #expect(found == expected)
    }

    @Test(arguments: [(1, 500), (3, 750), (9, 900)])
    func `a share follows the weight`(weight: Int, share: Int) {
        let shares = Self.shares([1000, 1000], [weight, 1])
        #expect(shares.share(of: .known("t0"), weight: weight, limit: 1000) == share)
    }

    @Test func `a tenant that has given back everything does not count`() {
        var shares = Self.shares([10, 5], [1, 1])
        shares.add(-5, to: .known("t1"), weight: 1)
        #expect(shares.refusal(of: 1, to: .known("t0"), weight: 1, limit: 10) == .limit)
        #expect(shares.total == 10)
    }

    @Test(arguments: 0..<200 as Range<UInt64>)
    func `a share is what is left when all tenants are filled up evenly`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let amounts = (0..<Int.random(in: 1...12, using: &random)).map { _ in
            Int.random(in: 1...(1 << Int.random(in: 1...11, using: &random)), using: &random)
        }
        let weights = amounts.map { _ in Int.random(in: 1...3, using: &random) }
        // Finds the highest `level` at which the total stays within the limit. The first tenant takes `level` times its
        // weight. Each other tenant takes its amount, capped at `level` times its own weight.
        let level = (0...2000).last { level in
            zip(amounts, weights).dropFirst().reduce(level * weights[0]) {
                $0 + min($1.0, level * $1.1)
            }
                <= 2000
        }
        let share = Self.shares(amounts, weights).share(
            of: .known("t0"),
            weight: weights[0],
            limit: 2000
        )
        #expect(share / weights[0] == level)
    }
}
