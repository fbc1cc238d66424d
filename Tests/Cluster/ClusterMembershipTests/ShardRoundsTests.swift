import ClusterMembership
import TestSupport
import Testing

@Suite struct ShardRoundsTests {
    @Test(arguments: 1...50 as ClosedRange<UInt64>)
    func `no querier relies on its shards when a process with others begins to write`(seed: UInt64)
    {
        var random = SeededGenerator(seed: seed)
        var (querier, writer) = (ShardRounds(interval: 50), ShardRounds(interval: 50))
        var now = Int64.random(in: 0...200, using: &random)
        // The querier compares shard sizes just before the writer announces its own sizes in the store, so the querier
        // sees no difference. The querier then hangs, and never compares again.
        querier.record(
            "3",
            differs: false,
            during: now...now + .random(in: 0...200, using: &random)
        )
        writer.record("6", differs: true, during: 0...now)
        for _ in 0..<3 where !writer.mayWrite {
            now += .random(in: 40...70, using: &random)
            writer.record("6", differs: true, during: now...now)
        }
        #expect(writer.mayWrite && querier.trustedUntil < now)
    }

    @Test(arguments: [false, nil])
    func `a process does not wait if it agrees, or if the store is away`(differs: Bool?) {
        var rounds = ShardRounds(interval: 50)
        rounds.record("3", differs: differs, during: 0...1)
        #expect(rounds.mayWrite && (rounds.trustedUntil > 1) == (differs != nil))
    }

    @Test func `a digest is renewed before it leaves the store`() {
        var rounds = ShardRounds(interval: 1)
        let renewals = (0..<Int64(10)).filter { now in
            defer { rounds.record("3", differs: false, during: now...now) }
            return rounds.mustRenew("3")
        }
        #expect(renewals == [0, 4, 8] && rounds.mustRenew("6"))
    }
}
