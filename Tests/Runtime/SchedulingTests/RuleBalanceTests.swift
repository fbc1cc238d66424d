import MetricsModel
import Testing

@testable import Scheduling

@Suite struct RuleBalanceTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")

    @Test func `the side that has computed less is next`() {
        var balance = RuleBalance()
        #expect(!balance.areRulesAhead(of: a))
        balance.add(30_000_000, of: a, byRule: true)
        #expect(balance.areRulesAhead(of: a) && !balance.areRulesAhead(of: b))
        balance.add(11_000_000, of: a, byRule: false)
        #expect(!balance.areRulesAhead(of: a))
        balance.add(2_000_000, of: a, byRule: true)
        #expect(balance.areRulesAhead(of: a))
    }

    @Test func `computing alone saves up nothing`() {
        var balance = RuleBalance()
        balance.add(9_000_000_000, of: a, byRule: true)
        balance.add(RuleBalance.greatestLead + 1, of: a, byRule: false)
        #expect(!balance.areRulesAhead(of: a))
        balance.add(9_000_000_000, of: a, byRule: false)
        balance.add(2 * RuleBalance.greatestLead, of: a, byRule: true)
        #expect(balance.areRulesAhead(of: a))
    }
}
