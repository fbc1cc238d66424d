import MetricsModel
import TestSupport
import Testing

@testable import Distribution

@Suite struct KnownSeriesTests {
    private let seed = TenantSeed(.anonymous)

    @Test func `a series is known to the slots it was sent to`() {
        let known = KnownSeries(maximumSeries: 1000)
        let series = Self.series(0..<3)
        known.note([series[0]], sentTo: 5, tenant: seed, salt: 0)
        known.note([series[0], series[1]], sentTo: 62, tenant: seed, salt: 0)
        var masks: [UInt64] = [7]
        known.masks(of: series, tenant: seed, salt: 0, into: &masks)
        let present = KnownSeries.presentMask
        #expect(masks == [present | 1 << 5 | 1 << 62, present | 1 << 62, 0])
    }

    @Test func `entries with another salt are ignored`() {
        let known = KnownSeries(maximumSeries: 1000)
        let series = Self.series(0..<100)
        known.note(series, sentTo: 0, tenant: seed, salt: 1)
        #expect(series.allSatisfy { known.mask(of: $0, tenant: seed, salt: 2) == 0 })
        #expect(series.allSatisfy { known.mask(of: $0, tenant: seed, salt: 1) != 0 })
    }

    @Test func `all series are remembered until a generation is full`() {
        let known = KnownSeries(maximumSeries: 8 * 2000)
        let series = Self.series(0..<2000)
        for start in stride(from: 0, to: 2000, by: 100) {
            known.note(series[start..<start + 100], sentTo: 3, tenant: seed, salt: 9)
        }
        #expect(series.allSatisfy { known.mask(of: $0, tenant: seed, salt: 9) != 0 })
    }

    @Test func `series are found in any order, among unknown and similar ones`() {
        var random = SeededGenerator(seed: 3)
        let known = KnownSeries(maximumSeries: 100_000)
        // Each fingerprint in the second half of `all` differs from one in the first half only in its lowest bit. The
        // cache's hash index ignores that bit in its tags, so a lookup must also compare the keys of the entries.
        let series = Self.series(0..<1500)
        let all = series + series.map { Fingerprint(high: $0.high, low: $0.low ^ 1) }
        for number in all.indices where number % 7 != 0 {
            known.note([all[number]], sentTo: number % 60, tenant: seed, salt: 4)
        }
        for order in [
            Array(all.indices), all.indices.reversed(), all.indices.shuffled(using: &random),
        ] {
            var masks: [UInt64] = []
            known.masks(of: order.map { all[$0] }, tenant: seed, salt: 4, into: &masks)
            let expected = order.map { (number: Int) -> UInt64 in
                number % 7 == 0 ? 0 : KnownSeries.presentMask | 1 << UInt64(number % 60)
            }
            #expect(masks == expected)
        }
    }

    @Test func `series that are used stay in the cache, and others are dropped`() {
        let known = KnownSeries(maximumSeries: 8 * 100)
        let used = Self.series(0..<20)
        let once = Self.series(20..<40)
        known.note(used + once, sentTo: 1, tenant: seed, salt: 0)
        for round in 0..<20 {
            let others = Self.series(1000 + 50 * round..<1050 + 50 * round)
            known.note(others, sentTo: 1, tenant: seed, salt: 0)
            var masks: [UInt64] = []
            known.masks(of: used, tenant: seed, salt: 0, into: &masks)
            #expect(masks.allSatisfy { $0 == KnownSeries.presentMask | 2 })
        }
        #expect(once.allSatisfy { known.mask(of: $0, tenant: seed, salt: 0) == 0 })
    }

    @Test func `a tenant has all the room until others need their share`() throws {
        let known = KnownSeries(maximumSeries: 64_000)
        let (large, small) = (Self.series(0..<30_000), Self.series(40_000..<41_000))
        let other = TenantSeed(try TenantID("other"))
        func count(_ series: [Fingerprint], of tenant: TenantSeed) -> Int {
            series.count { known.mask(of: $0, tenant: tenant, salt: 0) != 0 }
        }
        known.note(large, sentTo: 1, tenant: seed, salt: 0)
        #expect(count(large, of: seed) == 30_000)
        // Write more series than fit, so that the cache repeatedly drops the series that were not used recently.
        for _ in 0..<3 { known.note(Self.series(0..<90_000), sentTo: 1, tenant: seed, salt: 0) }
        known.note(small, sentTo: 1, tenant: other, salt: 0)
        known.note(Self.series(0..<90_000), sentTo: 1, tenant: seed, salt: 0)
        #expect(count(small, of: other) == 1000)
    }

    @Test func `a departed tenant gives its room back, and a live one keeps its series`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        let known = cluster.distributor.known
        let departed = TenantSeed(try TenantID("other"))
        let (old, live) = (Self.series(0..<8000), Self.series(10_000..<14_000))
        func count(_ series: [Fingerprint], of tenant: TenantSeed) -> Int {
            series.count { known.mask(of: $0, tenant: tenant, salt: 0) != 0 }
        }
        known.note(old, sentTo: 1, tenant: departed, salt: 0)
        known.note(live[..<100], sentTo: 1, tenant: seed, salt: 0)
        #expect(count(live, of: seed) == 100)
        // The distributor's first request starts a sweep of the cache (`sweepIfDue`). The sweep drops the series of
        // `departed`, because they have not been looked up.
        _ = try await cluster.push(TestCluster.request(series: 0..<1))
        #expect(count(live, of: seed) == 100)
        #expect(count(old, of: departed) == 0)
        known.note(live, sentTo: 1, tenant: seed, salt: 0)
        #expect(count(live, of: seed) == 4000)
    }

    @Test(arguments: [(held: 400, kept: 400), (held: 600, kept: 0)])
    func `unused series are swept only after a while, and only if room is short`(
        held: Int,
        kept: Int
    ) {
        let known = KnownSeries(maximumSeries: 1000)
        let series = Self.series(0..<held)
        known.sweepIfDue(at: TestCluster.now)
        known.note(series, sentTo: 1, tenant: seed, salt: 0)
        known.sweepIfDue(at: TestCluster.now + 599_999)
        #expect(known.mask(of: series[held - 1], tenant: seed, salt: 0) != 0)
        known.sweepIfDue(at: TestCluster.now + 600_000)
        let found = series.count { known.mask(of: $0, tenant: seed, salt: 0) != 0 }
        #expect(found == kept)
    }

    @Test func `sweeps continue after a clock that was ahead is corrected`() {
        let known = KnownSeries(maximumSeries: 1000)
        let series = Self.series(0..<600)
        known.sweepIfDue(at: TestCluster.now + 86_400_000)
        known.note(series, sentTo: 1, tenant: seed, salt: 0)
        for time: Int64 in [0, 600_000, 1_200_000] { known.sweepIfDue(at: TestCluster.now + time) }
        #expect(known.mask(of: series[599], tenant: seed, salt: 0) == 0)
    }

    @Test(arguments: [300_000, 900_000, 86_400_000] as [Int64])
    func `an old request does not make a sweep empty the cache early`(age: Int64) {
        let known = KnownSeries(maximumSeries: 1000)
        let series = Self.series(0..<600)
        known.sweepIfDue(at: TestCluster.now)
        known.note(series, sentTo: 1, tenant: seed, salt: 0)
        known.sweepIfDue(at: TestCluster.now - age)
        known.sweepIfDue(at: TestCluster.now + 1)
        #expect(known.mask(of: series[599], tenant: seed, salt: 0) != 0)
    }

    private static func series(_ numbers: Range<Int>) -> [Fingerprint] {
        numbers.map { number in
            var generator = SeededGenerator(seed: UInt64(number))
            return Fingerprint(high: generator.next(), low: generator.next())
        }
    }
}
