import MetricsModel
import Testing

@testable import ClusterInterface
@testable import Scheduling

@Suite struct TenantSharesTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")

    @Test func `a tenant alone may have everything, and no more`() {
        var shares = TenantShares(limit: 100)
        #expect(shares.take(60, of: a) == nil)
        #expect(shares.take(40, of: a) == nil)
        #expect(shares.take(1, of: a) == .limit)
        shares.give(back: 60, of: a)
        #expect(shares.take(60, of: a) == nil)
        #expect(shares.total == 100)
    }

    @Test func `a single larger amount is accepted while nothing else is used`() {
        var shares = TenantShares(limit: 100)
        #expect(shares.take(500, of: a) == nil)
        #expect(shares.take(1, of: a) == .limit)
    }

    @Test func `at the limit those are refused that have more than their share`() {
        var shares = TenantShares(limit: 100)
        #expect(shares.take(100, of: a) == nil)
        #expect(shares.take(20, of: b) == nil)
        #expect(shares.take(1, of: a) == .share(50))
        // What is used beyond the limit is limited too.
        #expect(shares.take(6, of: b) == .limit)
        shares.give(back: 30, of: a)
        #expect(shares.take(10, of: a) == nil)
        #expect(shares.take(1, of: a) == .share(50))
        #expect(shares.take(5, of: b) == nil)
    }

    @Test(arguments: [(1, 50), (3, 75), (9, 90)])
    func `a share follows the weight`(weight: Int, share: Int) {
        var shares = TenantShares(limit: 100)
        #expect(shares.take(10, of: b) == nil)
        #expect(shares.take(90, of: a, weight: weight) == nil)
        #expect(shares.take(1, of: a, weight: weight) == .share(share))
    }

    @Test func `a tenant that has given back everything does not count`() {
        var shares = TenantShares(limit: 10)
        #expect(shares.take(5, of: b) == nil)
        shares.give(back: 5, of: b)
        #expect(shares.take(10, of: a) == nil)
        #expect(shares.take(1, of: a) == .limit)
        #expect(shares.total == 10)
    }
}
