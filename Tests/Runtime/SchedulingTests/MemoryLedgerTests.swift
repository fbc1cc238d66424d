import MetricsModel
import PromQL
import Synchronization
import Testing

@testable import ClusterInterface
@testable import Scheduling

@Suite struct MemoryLedgerTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")

    /// A query that notes why it has to end.
    private final class Request: Sendable {
        private final class Ending: Sendable { let cause = Mutex<MemoryShortage?>(nil) }

        let claim: MemoryClaim
        private let ending = Ending()

        init(_ size: Int, of tenant: TenantID, in ledger: MemoryLedger) throws {
            claim = ledger.claim(of: tenant, for: .queries) { [ending] cause in
                ending.cause.withLock { $0 = cause }
            }
            try claim.take(size)
        }

        var cause: MemoryShortage? { ending.cause.withLock { $0 } }
    }

    @Test func `bytes are given back when their claim or account is gone`() throws {
        let ledger = MemoryLedger()
        do {
            let claim = ledger.claim(of: a, for: .writes)
            try claim.take(10)
            let account = ledger.claim(of: b, for: .queries).account(named: "query", limit: .max)
            try account.charge(1 << 20)
            #expect(ledger.sizes[a]?[.writes] == 10)
            #expect(ledger.size(of: .queries) >= 1 << 20)
            account.release(1 << 20)
            #expect(ledger.size(of: .queries) == 0)
            try account.charge(1)
            extendLifetime((claim, account))
        }
        #expect(ledger.size(of: nil) == 0 && ledger.sizes.isEmpty)
    }

    @Test func `the error says what the tenant holds, and names no other tenant`() throws {
        let ledger = MemoryLedger()
        ledger.setLimit(100, key: "a.key", for: .rules)
        let (own, other) = (ledger.claim(of: a, for: .rules), ledger.claim(of: b, for: .rules))
        ledger.add(500, of: a, for: .caches)
        try own.take(70)
        try other.take(30)
        let error = #expect(throws: MemoryShortage.self) { try own.take(1) }
        #expect(
            error?.description
                == "the 100 bytes for alerts and rules are used up (a.key), and this tenant needs more than its share "
                + "of 70 bytes (this tenant holds 500 bytes for caches, 70 bytes for alerts and rules)"
        )
        try other.take(20)
    }

    @Test func `a tenant within its share ends the largest query of one beyond it, and only one`()
        throws
    {
        let ledger = MemoryLedger()
        ledger.setLimit(100, for: .queries)
        let (small, large) = (
            try Request(30, of: a, in: ledger), try Request(70, of: a, in: ledger)
        )
        let neighbour = try Request(10, of: b, in: ledger)
        try neighbour.claim.take(10)
        #expect(large.cause?.refusal == .share(90))
        #expect(small.cause == nil && neighbour.cause == nil)
    }

    @Test func `at the limit of the sum, the tenant that holds most is refused, whatever it holds`()
        throws
    {
        let ledger = MemoryLedger(budget: 100)
        let rules = ledger.claim(of: a, for: .rules)
        try rules.take(95)
        #expect(throws: MemoryShortage.self) { try Request(10, of: a, in: ledger) }
        #expect(try Request(10, of: b, in: ledger).cause == nil)
        extendLifetime(rules)
    }

    @Test func `a write rather ends a query of its tenant than fails`() throws {
        let ledger = MemoryLedger(budget: 100)
        let query = try Request(95, of: a, in: ledger)
        try ledger.claim(of: a, for: .writes).take(10)
        #expect(query.cause != nil)
    }

    @Test func `one write may exceed its limit while there is no other, and files take no memory`()
        throws
    {
        let ledger = MemoryLedger(budget: 100)
        ledger.setLimit(10, for: .writes)
        let (large, file) = (ledger.claim(of: a, for: .writes), ledger.claim(of: a, for: .spool))
        try large.take(50)
        try file.take(1000)
        #expect(throws: MemoryShortage.self) { try ledger.claim(of: a, for: .writes).take(1) }
        #expect(ledger.size(of: nil) == 50)
        extendLifetime((large, file))
    }

    @Test func `several threads can grow the only write beyond its limit`() async throws {
        let ledger = MemoryLedger()
        ledger.setLimit(100, for: .writes)
        let claim = ledger.claim(of: a, for: .writes)
        try await withThrowingTaskGroup { group in
            for _ in 0..<4 {
                group.addTask {
                    for _ in 0..<10_000 {
                        try claim.take(1)
                        claim.add(1)
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(claim.size == 80_000 && ledger.size(of: .writes) == 80_000)
    }

    /// The two letters of `expected` describe the large tenant and the small tenant.
    ///
    /// `.` means that nothing is refused, `l` that large work is refused, and `w` that writes are refused.
    @Test(arguments: [(79, ".."), (80, "l."), (90, "wl"), (95, "ww")])
    func `near the limit of the process, the tenant that holds most gives way first`(
        percent: Int,
        expected: String
    ) {
        let ledger = MemoryLedger(processSize: 100 << 20)
        ledger.add(9 << 20, of: a, for: .samples)
        ledger.add(4 << 20, of: b, for: .samples)
        ledger.note(residentSize: percent << 20)
        let found = [a, b].map { tenant in
            if ledger.shortage(of: tenant, weight: 1, for: .samples) != nil { return "w" }
            return ledger.shortage(forLargeWorkOf: tenant) == nil ? "." : "l"
        }
        #expect(found.joined() == expected)
    }

    @Test func `a process that is short of memory ends large queries, and no small ones`() throws {
        let ledger = MemoryLedger(processSize: 100 << 20)
        let (small, large) = (
            try Request(1000, of: b, in: ledger), try Request(2 << 20, of: a, in: ledger)
        )
        for _ in 0..<3 { ledger.note(residentSize: 85 << 20) }
        #expect(large.cause?.key == "process.memory" && small.cause == nil)
    }

    @Test func `the entries of a cache count for their tenants until they are evicted`() {
        let ledger = MemoryLedger()
        let cache = ShardedCache<Int, Int>(limit: 1000, in: ledger)
        for key in 0..<500 {
            cache.insert(key, size: 10 + key % 7, for: key % 200, of: key < 250 ? a : b)
            #expect(ledger.size(of: .caches) == cache.size)
        }
        #expect(cache.size <= 1000 && ledger.sizes[b]?[.caches] ?? 0 > 0)
    }

    @Test func `a small tenant is not blamed for the memory of a request that has just ended`() {
        let ledger = MemoryLedger(processSize: 100 << 20)
        ledger.add(1 << 20, of: a, for: .samples)
        ledger.note(residentSize: 92 << 20)
        #expect(ledger.shortage(of: a, weight: 1, for: .samples) == nil)
    }
}
