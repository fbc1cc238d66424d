import ClusterInterface
import MetricsModel
import Scheduling
import TestSupport
import Testing
import WriteAheadLog

@testable import Ingestion

/// When samples are flushed: at the end of their window, or earlier.
@Suite(.timeLimit(.minutes(1))) struct FlushTriggerTests {
    let tenant = TenantID.anonymous
    let start = Fixture.start

    @Test func `the flushes of tenants are spread evenly, and always in the same way`() throws {
        var perSecond: [Int64: Int] = [:]
        for number in 0..<10_000 {
            let tenant = try Fixture.tenant("tenant-\(number)")
            let offset = FlushSchedule.offset(of: tenant, within: 300_000)
            #expect((0..<300_000).contains(offset))
            #expect(offset == FlushSchedule.offset(of: tenant, within: 300_000))
            perSecond[offset / 1000, default: 0] += 1
        }
        // On average, each of the 300 seconds gets 33 tenants.
        #expect(perSecond.count == 300)
        #expect(perSecond.values.max() ?? 0 < 80)
        #expect(FlushSchedule.offset(of: tenant, within: 0) == 0)
    }

    @Test func `each tenant's window is flushed at the tenant's time`() async throws {
        let fixture = Fixture { $0.flushSpread = 300_000 }
        _ = try await fixture.ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        let due =
            start + Fixture.window + Fixture.flushDelay
            + FlushSchedule.offset(of: tenant, within: 300_000)
        fixture.clock.setWallClock(due - 1)
        #expect(await fixture.ingester.flushDue().blocks == 0)
        fixture.clock.setWallClock(due)
        #expect(await fixture.ingester.flushDue().blocks == 1)
    }

    @Test func `a large tenant does not hold up the windows of the others`() async throws {
        let fixture = Fixture()
        let (large, small) = (try Fixture.tenant("a-large"), try Fixture.tenant("b-small"))
        for number in 0..<5 {
            _ = try await fixture.ingester.write(
                WriteBatch(large, Fixture.labels(number), [(start, 1)])
            )
        }
        _ = try await fixture.ingester.write(WriteBatch(small, Fixture.labels(1), [(start, 1)]))
        fixture.clock.setWallClock(start + Fixture.window + Fixture.flushDelay)
        #expect(await fixture.ingester.flushDue().blocks == 2)
        let tenants = fixture.store.calls.compactMap { call in
            fixture.store.blocks.first { $0.record.id == call }?.record.tenant
        }
        #expect(tenants == [small, large])
    }

    @Test func `the reported age is that of the oldest sample that is not stored`()
        async throws
    {
        let fixture = Fixture()
        let ingester = fixture.ingester
        #expect(ingester.unstoredAge == 0)
        fixture.clock.setWallClock(start + 1000)
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        fixture.clock.setWallClock(start + 61_000)
        // The age counts from the creation of the head, not from the sample's timestamp, which is a second earlier.
        #expect(ingester.unstoredAge == 60_000)
        let due = start + Fixture.window + Fixture.flushDelay
        fixture.clock.setWallClock(due)
        fixture.store.fail(for: nil)
        _ = await ingester.flushDue()
        #expect(ingester.unstoredAge == due - start - 1000)
        fixture.store.fail(for: [])
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(due, 1)]))
        fixture.clock.advance(by: .milliseconds(FlushBackoff.longest))
        _ = await ingester.flushDue()
        #expect(ingester.unstoredAge == fixture.clock.wallClock - due)
        _ = await ingester.flushAll()
        #expect(ingester.unstoredAge == 0)
    }

    @Test func `a sample that is ahead of the clock counts from before it arrived`() async throws {
        let fixture = Fixture()
        let (ingester, end) = (fixture.ingester, start + Fixture.window)
        fixture.clock.setWallClock(start + 1000)
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        fixture.clock.setWallClock(end - 20_000)
        _ = await ingester.flushDue()
        fixture.clock.setWallClock(end - 10_000)
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(end, 1)]))
        for time in [end - 5000, end + Fixture.flushDelay] {
            fixture.clock.setWallClock(time)
            _ = await ingester.flushDue()
        }
        #expect(ingester.unstoredAge == Fixture.flushDelay + 20_000)
    }

    @Test func `windows are flushed again after a clock that jumped ahead is corrected`()
        async throws
    {
        let fixture = Fixture()
        let ingester = fixture.ingester
        let ahead = start + 100 * Fixture.window
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        fixture.clock.setWallClock(ahead)
        // This sample keeps the head in memory.
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(2), [(ahead, 1)]))
        #expect(await ingester.flushDue().samples == 1)
        #expect(await ingester.flushAll().samples == 1)

        fixture.clock.setWallClock(start + 60_000)
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start + 60_000, 1)]))
        #expect(ingester.unstoredAge == nil)
        fixture.clock.setWallClock(start + 120_000)
        #expect(await ingester.flushDue().samples == 0)
        let age = try #require(ingester.unstoredAge)
        #expect(age >= 60_000 && age < 2 * Fixture.window)
        fixture.clock.setWallClock(start + Fixture.window + Fixture.flushDelay)
        #expect(await ingester.flushDue().samples == 1)
    }

    @Test func `stored samples still count as stored after a small step back of the clock`()
        async throws
    {
        let fixture = Fixture()
        let ingester = fixture.ingester
        _ = try await ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        fixture.clock.setWallClock(start + 60_000)
        _ = await ingester.flushAll()
        fixture.clock.setWallClock(start + 55_000)
        #expect(ingester.unstoredAge == 0)
        _ = await ingester.flushDue()
        #expect(ingester.unstoredAge == 0)
    }

    @Test func `if memory is short the oldest samples of the largest tenant are stored early`()
        async throws
    {
        let large = try Fixture.tenant("large")
        let fixture = Fixture()
        try await write(fixture, tenant, series: 20, samples: 1)
        try await write(fixture, large, series: 200, samples: 400)
        let size = fixture.ingester.memorySize
        #expect(size > 0)
        // The same samples take 85 % of the memory of this ingester.
        let small = Fixture { $0.maximumMemory = size * 20 / 17 }
        try await write(small, tenant, series: 20, samples: 1)
        try await write(small, large, series: 200, samples: 400)
        small.clock.setWallClock(start + Fixture.window / 2)
        let before = try await SampleSet.memory(of: small.ingester, [tenant, large])
        let report = try #require(await small.ingester.watchMemory())
        #expect(report.samples > 0 && report.failures.isEmpty)
        #expect(Set(small.store.blocks.map(\.record.tenant)) == [large])
        #expect(small.ingester.memorySize < size)
        var after = try await SampleSet.memory(of: small.ingester, [tenant, large])
        after.formUnion(try SampleSet.stored(in: small.store.blocks))
        #expect(after == before)
        // The rest of the window is flushed at its end, and writes continue.
        small.clock.setWallClock(start + Fixture.window + Fixture.flushDelay)
        #expect(await small.ingester.flushDue().failures.isEmpty)
        #expect(try SampleSet.stored(in: small.store.blocks) == before)
    }

    @Test func `an ingester with enough memory flushes nothing early`() async throws {
        let fixture = Fixture()
        try await write(fixture, tenant, series: 20, samples: 10)
        #expect(await fixture.ingester.watchMemory() == nil)
        #expect(fixture.store.blocks.isEmpty)
    }

    @Test func `at the memory limit writes are refused until memory is free`() async throws {
        let fixture = Fixture { $0.maximumMemory = 1_000_000 }
        fixture.store.fail(for: nil)
        while fixture.ingester.memorySize < 1_000_000 {
            try await write(fixture, tenant, series: 20, samples: 50)
            fixture.clock.advance(by: .milliseconds(50 * 15_000))
        }
        let report = try #require(await fixture.ingester.watchMemory())
        #expect(report.failures.count == 1)
        let refusal = IngesterError.overloaded(
            what:
                "bytes of samples in memory (this tenant holds \(fixture.ingester.ledger.size(of: .samples)) bytes for recent samples)",
            limit: 1_000_000
        )
        let batch = WriteBatch(tenant, Fixture.labels(1), [(fixture.clock.wallClock + 1, 1)])
        await #expect(throws: refusal) { try await fixture.ingester.write(batch) }
        // A flush that frees no memory is not repeated every second.
        #expect(await fixture.ingester.watchMemory() == nil)
        fixture.store.fail(for: [])
        fixture.clock.advance(by: .milliseconds(FlushBackoff.first))
        #expect(await fixture.ingester.watchMemory()?.failures.isEmpty == true)
        #expect(try await fixture.ingester.write(batch) == WriteAnswer())
    }

    @Test func `writes continue while the store is away for hours, and all is stored afterwards`()
        async throws
    {
        let fixture = Fixture()
        let tenants = try (0..<5).map { try Fixture.tenant("t\($0)") }
        fixture.store.fail(for: nil)
        var failures = 0
        for minute in 0..<8 * 60 as Range<Int64> {
            fixture.clock.setWallClock(start + minute * 60_000)
            for tenant in tenants {
                _ = try await fixture.ingester.write(
                    WriteBatch(
                        tenant,
                        Fixture.labels(1),
                        [(fixture.clock.wallClock, Double(minute))]
                    )
                )
            }
            failures += await fixture.ingester.flushDue().failures.count
        }
        #expect(fixture.store.blocks.isEmpty && failures > 0)
        // Each failed flush builds a block in vain, so retries must back off: fewer than 90 attempts per tenant in
        // these 480 minutes.
        #expect(fixture.store.calls.count < 5 * 90)
        let before = try await SampleSet.memory(of: fixture.ingester, tenants)
        #expect(before.count == 5 * 8 * 60)
        fixture.store.fail(for: [])
        fixture.clock.advance(by: .milliseconds(FlushBackoff.longest))
        #expect(await fixture.ingester.flushDue().failures.isEmpty)
        #expect(await fixture.ingester.flushAll().failures.isEmpty)
        #expect(try SampleSet.stored(in: fixture.store.blocks) == before)
        #expect(fixture.log.records.allSatisfy { $0.segment == fixture.log.currentSegment })
    }

    @Test func `a store that does not answer gets a few calls, not one for each tenant`()
        async throws
    {
        let fixture = Fixture()
        for number in 0..<50 {
            _ = try await fixture.ingester.write(
                WriteBatch(try Fixture.tenant("t\(number)"), Fixture.labels(1), [(start, 1)])
            )
        }
        fixture.store.fail(for: nil)
        #expect(await fixture.ingester.flushAll().failures.count == 3)
        #expect(fixture.store.calls.count == 3)
        fixture.store.fail(for: [])
        #expect(await fixture.ingester.flushAll().blocks == 50)
    }

    private func write(
        _ fixture: Fixture,
        _ tenant: TenantID,
        series: Int,
        samples: Int64
    ) async throws {
        let now = fixture.clock.wallClock
        let rows = (0..<series).map { number in
            WriteBatch.Row(
                labels: Fixture.labels(number),
                samples: (0..<samples).map { (now + $0 * 15_000, Double($0 * 7919 % 1009) / 3) }
            )
        }
        _ = try await fixture.ingester.write(WriteBatch(tenant, rows))
    }
}
