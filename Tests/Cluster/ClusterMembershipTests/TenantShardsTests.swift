import ClusterInterface
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import ClusterMembership

@Suite struct TenantShardsTests {
    private let clock = ManualClock(sleep: .skips)
    private let limits = LimitsTable()

    @Test func `writes use a new size once all queries must know it`() {
        limits.replace(overrides: [.anonymous: RingWatchTests.shard(of: 3)])
        let shards = TenantShards(limits, settings: MembershipSettings(), clock: clock)
        #expect(shards.writtenSize(of: .anonymous) == 3)
        limits.replace(overrides: [.anonymous: RingWatchTests.shard(of: 6)])
        clock.advance(by: .seconds(119))
        #expect(shards.writtenSize(of: .anonymous) == 3)
        clock.advance(by: .seconds(2))
        #expect(shards.writtenSize(of: .anonymous) == 6)
    }

    /// Otherwise a distributor that has just started would write to all ingesters, while queries ask only the shard.
    @Test func `limits that are read for the first time apply at once`() {
        let isRead = Mutex(false)
        let shards = TenantShards(
            limits,
            isRead: { isRead.withLock { $0 } },
            settings: MembershipSettings(),
            clock: clock
        )
        limits.replace(overrides: [.anonymous: RingWatchTests.shard(of: 3)])
        isRead.withLock { $0 = true }
        #expect(shards.writtenSize(of: .anonymous) == 3)
    }
}
