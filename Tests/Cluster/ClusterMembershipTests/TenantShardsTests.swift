import ClusterInterface
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import ClusterMembership
@testable import HashRing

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

    /// Writes adopt a changed shard size only after a delay, but the first size that a process reads is not a change.
    ///
    /// If the delay applied to the first size too, a new distributor would write to all ingesters, although queries ask
    /// only the shard.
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

    @Test func `all ingesters are asked while a writer has other sizes, and for its samples`() {
        let own: [TenantID: TenantLimits] = [.anonymous: RingWatchTests.shard(of: 3)]
        let table = LimitsTable(overrides: own)
        let writer = TenantShards(table, settings: MembershipSettings(), clock: clock)
        limits.replace(overrides: own)
        let shards = TenantShards(limits, settings: MembershipSettings(), clock: clock)
        let members = (0..<UInt32(9)).map {
            RingMember(instance: "i\($0)", address: "", state: .active, tokens: [$0])
        }
        func readerCount(since: Int64) -> Int? {
            let lookBack = RingHistory.LookBack(
                isUnknown: members.map { _ in false },
                isSettled: members.map { _ in true },
                since: since
            )
            return shards.readers(
                of: .anonymous,
                on: HashRing(members: members) { _ in true },
                lookBack
            )?.count
        }
        #expect(!shards.compare(with: [writer.digest]) && readerCount(since: clock.uptime) == 3)
        table.replace(overrides: [.anonymous: RingWatchTests.shard(of: 6)])
        #expect(shards.compare(with: [writer.digest]) && !shards.compare(with: []))
        #expect(
            readerCount(since: clock.uptime) == nil && readerCount(since: clock.uptime + 1) == 3
        )
        // An ordinary change of the limits reaches the processes at different times. So a process that still has the
        // former shard sizes does not count as having different sizes.
        let former = shards.digest
        limits.replace(overrides: table.overrides)
        #expect(
            !shards.compare(with: [writer.digest, former]) && readerCount(since: clock.uptime) == 6
        )
        shards.trust(until: clock.uptime - 1)
        #expect(readerCount(since: clock.uptime) == nil)
    }
}
