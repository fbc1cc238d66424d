import ClusterInterface
import Foundation
import HashRing
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import ClusterMembership

@Suite(.timeLimit(.minutes(1))) struct RingWatchTests {
    private let clock = ManualClock(sleep: .cancels)
    private let limits = LimitsTable()
    private let store = MemoryRing((0..<6).map { Self.member($0) })

    static func member(_ number: Int) -> RingMember {
        RingMember(
            instance: "ingester-\(number)",
            address: "host-\(number):1",
            state: .active,
            tokens: [UInt32(number) << 28],
            unstoredAge: 0
        )
    }

    private func watch(
        departed: (@Sendable () async throws -> [RingMember])? = nil
    ) -> RingWatch {
        let settings = MembershipSettings()
        return RingWatch(
            store: store,
            settings: settings,
            shards: TenantShards(limits, settings: settings, clock: clock),
            clock: clock,
            departed: departed
        ) { UnreachableIngester(reason: $0.address) }
    }

    @Test func `before the first read no answer can be complete`() async throws {
        let watch = watch()
        #expect(watch.readers().missing.count == 1)
        #expect(watch.readers(of: .anonymous).tolerated == 0)
        // Before the first read, `refresh` does not call the store, because a query has no ingesters to ask yet.
        try await watch.refresh()
        #expect(store.calls.isEmpty)
    }

    @Test func `only queries skip a dead ingester that is kept for another tenant`() async throws {
        let (watch, stuck) = (watch(), try TenantID("stuck"))
        var (dead, stalled) = (Self.member(0), Self.member(1))
        (dead.heartbeatAge, dead.unstoredAge, dead.state) = (9_000_000, 9_000_000, .joining)
        stalled.unstoredAge = 9_000_000
        stalled.stalled = StalledFlushes(tenants: [stuck.name], othersUnstoredAge: 0)
        for member in [dead, stalled] { store.set(member) }
        await watch.run()
        #expect(watch.readers(of: .anonymous).instances.count == 6)
        clock.advance(by: .seconds(61))
        await watch.run()
        #expect(watch.readers(of: .anonymous).instances.count == 5)
        #expect(watch.readers(of: stuck).instances.count == 6)
        #expect(watch.readers().instances.count == 6)
        // `storeSamples` is the flush that a deletion waits for. It must fail here, because the dead ingester may
        // return with the samples that are in its log.
        await #expect(throws: IngesterError.notAcceptingReads(state: "missing: ingester-0")) {
            try await watch.storeSamples(of: .anonymous, on: store)
        }
    }

    @Test func `at the first read the store tells who has left, until they are back`() async throws
    {
        var former = [Self.member(7), Self.member(8)]
        former[0].heartbeatAge = 5000
        former[1].heartbeatAge = 3000
        let watch = watch { [former] in former }
        await watch.run()
        #expect(watch.readers().knownSince == clock.wallClock - 3000)
        for member in former { store.set(member) }
        await watch.run()
        #expect(watch.readers().knownSince == .min)
        let uninformed = self.watch()
        await uninformed.run()
        #expect(uninformed.readers().knownSince == clock.wallClock)
    }

    @Test func `members say why they cannot be reached, before their heartbeat is too old`()
        async throws
    {
        let watch = watch()
        await watch.run()
        #expect(watch.members.map(\.state) == Array(repeating: "ACTIVE", count: 6))
        #expect(watch.members.map(\.unreachableCause) == (0..<6).map { "host-\($0):1" })
    }

    @Test func `the last copy of the ring stays in use while the store is away`() async throws {
        let watch = watch()
        await watch.run()
        #expect(watch.ring.healthyCount == 6)
        store.setAway(true)
        let failures = Mutex(0)
        watch.observe { event in
            if case .readingFailed(_, isKnown: true) = event { failures.withLock { $0 += 1 } }
        }
        await watch.run()
        #expect(failures.withLock { $0 } == 1)
        #expect(watch.ring.healthyCount == 6)
        #expect(watch.readers().members.count == 6)
    }

    /// Keeps the copies in memory.
    private final class Copies: StoreCopies {
        private let bytes = Mutex<[StoreCopyName: Data]>([:])

        func save(_ value: (some Encodable)?, as name: StoreCopyName) {
            let encoded = try? JSONEncoder().encode(value)
            bytes.withLock { $0[name] = encoded }
        }

        func load<Value: Decodable>(_ type: Value.Type, from name: StoreCopyName) -> Value? {
            bytes.withLock { $0[name] }.flatMap { try? JSONDecoder().decode(type, from: $0) }
        }
    }

    /// Each member holds one hour of unflushed samples, and the third zone joined the ring `minutes` minutes ago.
    @Test(arguments: [30, 90] as [Int64])
    func `a new process knows when the zones changed, also while the store is away`(
        minutes: Int64
    ) async throws {
        for number in 0..<6 {
            var member = Self.member(number)
            (member.zone, member.unstoredAge) = ("zone-\(number % 3)", 3_600_000)
            member.zoneAge = (number % 3 == 2 ? minutes : 900) * 60_000
            store.set(member)
        }
        let copies = Copies()
        for isAway in [false, true] {
            store.setAway(isAway)
            let watch = watch()
            watch.keep(in: copies)
            await watch.run()
            #expect(Set(watch.readers().members.map(\.domain)).count == (minutes < 60 ? 6 : 3))
        }
    }

    @Test func `a saved ring is as old as its last read from the store`() async throws {
        let (copies, first, second) = (Copies(), watch(), watch())
        first.keep(in: copies)
        await first.run()
        clock.advance(by: .seconds(30))
        #expect(first.outdatedRing == nil)
        clock.advance(by: .seconds(70))
        store.setAway(true)
        second.keep(in: copies)
        await second.run()
        for watch in [first, second] {
            #expect(watch.outdatedRing == OutdatedRing(age: 100_000))
            #expect(!watch.isAhead(of: OutdatedRing(age: 130_000)))
            #expect(watch.isAhead(of: OutdatedRing(age: 130_001)))
        }
    }

    @Test func `after an outage members get writes before their next heartbeat`() async throws {
        let watch = watch()
        await watch.run()
        clock.advance(by: .seconds(600))
        for number in 0..<6 {
            var member = Self.member(number)
            member.heartbeatAge = 600_000
            store.set(member)
        }
        await watch.run()
        #expect(watch.ring.healthyCount == 6)
        // All members send a heartbeat again, except `ingester-0`, which died during the outage.
        for number in 1..<6 { store.set(Self.member(number)) }
        for _ in 0..<6 {
            clock.advance(by: .seconds(10))
            await watch.run()
        }
        #expect(watch.ring.healthyCount == 5)
    }

    @Test func `a query reads the ring itself before a newcomer can take writes`() async throws {
        let watch = watch()
        await watch.run()
        clock.advance(by: .seconds(7))
        try await watch.refresh()
        #expect(store.calls == ["members"])
        clock.advance(by: .seconds(2))
        store.remove("ingester-0")
        try await watch.refresh()
        #expect(watch.readers().members.count == 5)
        clock.advance(by: .seconds(16))
        store.setAway(true)
        await #expect(throws: StoreError.self) { try await watch.refresh() }
    }

    @Test func `observers learn whether series go to other ingesters`() async throws {
        let watch = watch()
        let moves = Mutex<[Bool]>([])
        watch.observe { event in
            if case .read(_, let movesSeries) = event { moves.withLock { $0.append(movesSeries) } }
        }
        await watch.run()
        var member = Self.member(2)
        member.heartbeatAge = 1000
        store.set(member)
        await watch.run()
        for _ in 0..<7 {
            clock.advance(by: .seconds(10))
            member.heartbeatAge += 10_000
            store.set(member)
            await watch.run()
        }
        #expect(moves.withLock { $0 } == [true] + Array(repeating: false, count: 7) + [true])
        #expect(watch.ring.healthyCount == 5)
        #expect(watch.members[2].member.heartbeatAge == 71_000)
        #expect(
            watch.members.map(\.state) == ["ACTIVE", "ACTIVE", "UNHEALTHY"]
                + Array(repeating: "ACTIVE", count: 3)
        )
    }

    @Test func `a dead member is removed once the others have stored their samples`() async throws {
        let watch = watch()
        var dead = Self.member(0)
        dead.heartbeatAge = 61_000
        store.set(dead)
        await watch.run()
        #expect(store.rows.count == 6)
        clock.advance(by: .seconds(61))
        await watch.run()
        #expect(store.rows.count == 5)
    }

    @Test func `queries ask only the shard once all earlier samples are stored`() async throws {
        limits.replace(overrides: [.anonymous: Self.shard(of: 3)])
        let watch = watch()
        await watch.run()
        #expect(watch.readers(of: .anonymous).members.count == 6)
        // Wait longer than `TenantShards.lag`, the time that all processes may need to learn of a change. It is 300 s:
        // 2 × 12 reloads of the limits at 10 s each, plus 12 polls of the ring at 5 s each.
        clock.advance(by: .seconds(301))
        await watch.run()
        #expect(watch.readers(of: .anonymous).members.count == 3)
        #expect(watch.readers().members.count == 6)
    }

    @Test func `writes to a former member of a shard are stray before queries skip it`() async {
        limits.replace(overrides: [.anonymous: Self.shard(of: 3)])
        let watch = watch()
        await watch.run()
        #expect(watch.strayTenants(among: [.anonymous], on: "ingester-0") == nil)
        clock.advance(by: .seconds(301))
        await watch.run()
        let shard = watch.readers(of: .anonymous).instances
        func strays() -> Set<String> {
            shard.filter { watch.strayTenants(among: [.anonymous], on: $0) == [.anonymous] }
        }
        for number in 6..<16 { store.set(Self.member(number)) }
        await watch.run()
        clock.advance(by: .seconds(200))
        await watch.run()
        #expect(strays().isEmpty)

        clock.advance(by: .seconds(30))
        await watch.run()
        let displaced = strays()
        #expect(!displaced.isEmpty)
        #expect(shard.isSubset(of: watch.readers(of: .anonymous).instances))

        clock.advance(by: .seconds(71))
        await watch.run()
        #expect(shard.subtracting(watch.readers(of: .anonymous).instances) == displaced)
    }

    @Test(arguments: [200_000, 230_000] as [Int64])
    func `a restarted ingester recognizes stray writes at its first read`(age: Int64) async {
        limits.replace(overrides: [.anonymous: Self.shard(of: 3)])
        func place(_ numbers: Range<Int>, age: Int64) {
            for number in numbers {
                var member = Self.member(number)
                member.placedAge = age
                store.set(member)
            }
        }
        func writers(_ watch: RingWatch) -> Set<String> {
            let indexes: [Int] = watch.shards.writers(of: .anonymous, on: watch.ring) ?? []
            return Set(indexes.map { watch.ring.members[$0].instance })
        }
        place(0..<6, age: 3_600_000)
        let earlier = watch()
        await earlier.run()
        place(6..<16, age: age)
        let restarted = watch()
        await restarted.run()
        let displaced = writers(earlier).subtracting(writers(restarted))
        #expect(!displaced.isEmpty)
        for instance in writers(earlier).union(writers(restarted)) {
            // Distributors have 225 s to learn that an ingester has left the tenant's shard. After that, the ingester
            // treats the tenant's writes as stray, which means that they were sent to an ingester outside the shard.
            let isStray = age > 225_000 && displaced.contains(instance)
            let expected: [TenantID] = isStray ? [.anonymous] : []
            #expect(restarted.strayTenants(among: [.anonymous], on: instance) == expected)
        }
    }

    static func shard(of size: Int) -> TenantLimits {
        var limits = TenantLimits()
        limits.ingestionTenantShardSize = size
        return limits
    }
}
