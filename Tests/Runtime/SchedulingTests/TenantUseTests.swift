import MetricsModel
import Testing

@testable import ClusterInterface
@testable import Scheduling

@Suite struct TenantUseTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")
    private let c = TenantID.known("c")

    @Test func `a tenant starts level with the others, whatever they have used before`() {
        let use = TenantUse()
        use.begin(a)
        use.add(1000, to: a)
        use.begin(b)
        #expect(use.time(of: b) == use.time(of: a))
        use.add(5, to: b)
        #expect(use.time(of: b) > use.time(of: a))
    }

    @Test func `a short pause does not clear what a tenant has used more than the others`() {
        let use = TenantUse()
        for tenant in [a, b] { use.begin(tenant) }
        use.add(1000, to: a)
        use.end(a)
        use.add(400, to: b)
        use.begin(a)
        #expect(use.time(of: a) - use.time(of: b) == 600)
        use.end(a)
        use.add(900, to: b)
        use.begin(a)
        #expect(use.time(of: a) == use.time(of: b))
    }

    @Test func `a tenant with a higher weight counts as having computed less`() {
        var heavy = TenantLimits()
        heavy.tenantWeight = 4
        let use = TenantUse(limits: LimitsTable(overrides: [a: heavy]))
        for tenant in [a, b] { use.begin(tenant) }
        for tenant in [a, b] { use.add(1000, to: tenant) }
        #expect((use.time(of: a), use.time(of: b)) == (250, 1000))
    }

    @Test func `an hour of work beside a light tenant leaves only a short lead`() {
        let use = TenantUse()
        for tenant in [a, c] { use.begin(tenant) }
        for _ in 0..<7200 { use.add(1_000_000_000, to: a) }
        use.begin(b)
        #expect(use.time(of: a) - use.time(of: b) == TenantUse.greatestLead)
        use.add(TenantUse.greatestLead + 1, to: b)
        #expect(use.time(of: a) < use.time(of: b))
        #expect(use.time(of: c) < use.time(of: a))
        for tenant in [a, b, c] { use.end(tenant) }
        for tenant in [a, b, c] { #expect(use.time(of: tenant) == 0) }
    }

    @Test(arguments: [1, 4])
    func `heavy tenants share by weight, and a light tenant comes before them`(weight: Int) {
        var limits = TenantLimits()
        limits.tenantWeight = weight
        let use = TenantUse(limits: LimitsTable(overrides: [a: limits]))
        for tenant in [a, b, c] { use.begin(tenant) }
        var slicesOfA = 0
        for _ in 0..<(weight + 1) * 100 {
            let next = use.time(of: a) <= use.time(of: b) ? a : b
            use.add(TenantUse.greatestLead / 10, to: next)
            if next == a { slicesOfA += 1 }
        }
        #expect(slicesOfA == weight * 100)
        #expect(use.time(of: a) == use.time(of: b))
        #expect(use.time(of: a) - use.time(of: c) == TenantUse.greatestLead)
    }

    @Test func `nobody is remembered once all queries have ended`() {
        let use = TenantUse()
        for tenant in [a, b, c] {
            use.begin(tenant)
            use.add(7, to: tenant)
        }
        for tenant in [a, b, c] { use.end(tenant) }
        for tenant in [a, b, c] { #expect(use.time(of: tenant) == 0) }
    }
}

extension TenantID {
    /// A tenant with a valid name.
    static func known(_ name: String) -> TenantID {
        do { return try TenantID(name) } catch { preconditionFailure("\(error)") }
    }
}
