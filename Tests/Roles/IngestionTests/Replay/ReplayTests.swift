import ClusterInterface
import MetricsModel
import TestSupport
import Testing
import WriteAheadLog

@testable import Ingestion

@Suite struct ReplayTests {
    let tenant = TenantID.anonymous
    let start = Fixture.start

    @Test func `samples of tenants above the current limit are kept`() async throws {
        let old = Fixture()
        let tenants = [tenant, SampleTenant.other]
        for tenant in tenants {
            _ = try await old.ingester.write(
                WriteBatch(tenant, Fixture.labels(1), [(start, 1)])
            )
        }
        let fixture = Fixture(life: nil) { $0.maximumTenants = 1 }
        try replay(old.log, into: fixture)
        #expect(try await SampleSet.memory(of: fixture.ingester, tenants).count == 2)
    }

    @Test
    func
        `scrapes with new, repeated and late samples are stored and logged as their rows would be`()
        async throws
    {
        var random = SeededGenerator(seed: 8)
        let (whole, single) = (Fixture(), Fixture())
        for scrape in 0..<30 {
            let rows = (0..<40).map { _ in
                let time = start + Int64(scrape + .random(in: 0...2, using: &random))
                return WriteBatch.Row(
                    labels: Fixture.labels(.random(in: 0..<50 + scrape, using: &random)),
                    samples: [(time, Double(Int.random(in: 0...2, using: &random)) / 2)]
                )
            }
            var refused: [UInt32] = []
            for (number, row) in rows.enumerated() {
                let answer = try await single.ingester.write(WriteBatch(tenant, [row]))
                if !answer.refusals.isEmpty { refused.append(UInt32(number)) }
            }
            let answer = try await whole.ingester.write(WriteBatch(tenant, rows))
            #expect(answer.refusals.map(\.row) == refused)
        }
        let replayed = Fixture(life: nil)
        try replay(whole.log, into: replayed)
        let expected = try await SampleSet.memory(of: single.ingester, [tenant])
        #expect(expected.count > 600)
        #expect(try await SampleSet.memory(of: whole.ingester, [tenant]) == expected)
        #expect(try await SampleSet.memory(of: replayed.ingester, [tenant]) == expected)
    }

    @Test func `a sample whose series is not defined in its segment is left out`() async throws {
        let old = Fixture()
        _ = try await old.ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        _ = try await old.ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start + 1, 2)]))
        let fixture = Fixture(life: nil)
        // The record with the definition was damaged.
        try replay(old.log, into: fixture, skipping: 1)
        #expect(try await SampleSet.memory(of: fixture.ingester, [tenant]).count == 0)
        fixture.ingester.setLife(.active)
        let again = WriteBatch(tenant, Fixture.labels(1), [(start + 1, 2)])
        #expect(try await fixture.ingester.write(again) == WriteAnswer())
    }

    @Test func `replayed samples have no known age until they are flushed`() async throws {
        let old = Fixture()
        _ = try await old.ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        let fixture = Fixture(life: nil)
        try replay(old.log, into: fixture)
        #expect(fixture.ingester.unstoredAge == nil)
        fixture.ingester.setLife(.active)
        #expect(fixture.ingester.unstoredAge == nil)
        _ = await fixture.ingester.flushAll()
        #expect(fixture.ingester.unstoredAge == 0)
    }

    @Test func `late samples in the log are kept, however old they are`() async throws {
        let old = Fixture { $0.lateWindow = 60_000 }
        _ = try await old.ingester.write(
            WriteBatch(tenant, Fixture.labels(1), [(start, 1), (start - 50_000, 2)])
        )
        let fixture = Fixture(life: nil) { $0.lateWindow = 0 }
        try replay(old.log, into: fixture)
        #expect(try await SampleSet.memory(of: fixture.ingester, [tenant]).count == 2)
    }

    @Test func `no reads are accepted before the state allows them`() async throws {
        let fixture = Fixture(life: nil)
        fixture.ingester.finishReplay(ReplayOutcome())
        await #expect(throws: IngesterError.notAcceptingReads(state: "starting")) {
            try await fixture.ingester.select(
                SelectRequest(tenant: tenant, matchers: [], range: .all)
            )
        }
    }

    @Test func `numbers of cuts are not repeated if the clock is set back during a restart`()
        async throws
    {
        let old = Fixture()
        old.store.fail(for: nil)
        _ = try await old.ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        _ = await old.ingester.flushAll()
        let fixture = Fixture(life: nil)
        try replay(old.log, into: fixture)
        fixture.clock.setWallClock(0)
        fixture.ingester.setLife(.active)
        _ = try await fixture.ingester.write(
            WriteBatch(tenant, Fixture.labels(1), [(start + 1, 1)])
        )
        #expect(await fixture.ingester.flushAll().failures.isEmpty)
        #expect(try SampleSet.stored(in: fixture.store.blocks).count == 2)
    }

    @Test func `nothing is flushed and no segment deleted before the log is read`() async throws {
        let old = Fixture()
        _ = try await old.ingester.write(WriteBatch(tenant, Fixture.labels(1), [(start, 1)]))
        let fixture = Fixture(log: MemoryLog(firstSegment: 2), life: nil)
        fixture.clock.setWallClock(start + 3 * Fixture.window)
        for (segment, bytes) in old.log.records {
            fixture.ingester.replay(
                try bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                segment: segment
            )
        }
        #expect(await fixture.ingester.flushDue() == FlushReport())
        #expect(await fixture.ingester.flushAll() == FlushReport())
        #expect(fixture.log.journal.count == 0 && fixture.store.blocks.isEmpty)
        fixture.ingester.finishReplay(ReplayOutcome())
        fixture.ingester.setLife(.active)
        #expect(await fixture.ingester.flushDue().blocks == 1)
    }

    @Test
    func
        `a log of more than fits memory is stored while it is read, and read once more after a crash`()
        async throws
    {
        let old = Fixture()
        let tenants = [tenant, SampleTenant.other]
        // The samples of this tenant are never stored, so no segment of the log is deleted.
        _ = try await old.ingester.write(
            WriteBatch(SampleTenant.other, Fixture.labels(1), [(start, 1)])
        )
        old.store.fail(for: [SampleTenant.other])
        for turn in 0..<40 as Range<Int64> {
            let rows = (0..<30).map { number in
                WriteBatch.Row(
                    labels: Fixture.labels(number),
                    samples: (0..<20 as Range<Int64>).map { index in
                        let time = start + (turn * 20 + index) * 1000
                        return (time, Double((time &* 2_654_435_761) % 1_000_003) / 7.3)
                    }
                )
            }
            _ = try await old.ingester.write(WriteBatch(tenant, rows))
            // The flush in turn 10 fails, and leaves a cut in progress. The flush in turn 20 finishes a cut.
            if turn == 10 { old.store.fail(for: nil) }
            if turn == 10 || turn == 20 { _ = await old.ingester.flushAll() }
            if turn == 12 { old.store.fail(for: [SampleTenant.other]) }
        }
        var expected = try await SampleSet.memory(of: old.ingester, tenants)
        expected.formUnion(try SampleSet.stored(in: old.store.blocks))
        let store = MemoryBlockStore(blocks: old.store.blocks)
        // Each process crashes before the end, except the last one.
        for limit in [5, 20, 1000] {
            let fixture = Fixture(
                log: MemoryLog(firstSegment: 100),
                store: store,
                life: nil
            ) { $0.maximumMemory = 100_000 }
            var largest = 0
            for (segment, bytes) in old.log.records.prefix(limit) {
                fixture.ingester.replay(
                    try bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                    segment: segment
                )
                largest = max(largest, fixture.ingester.memorySize)
                _ = await fixture.ingester.relieveReplay()
            }
            #expect(fixture.log.journal.count == 0)
            guard limit == 1000 else { continue }
            #expect(largest < 250_000)
            #expect(store.blocks.count > old.store.blocks.count)
            fixture.ingester.finishReplay(ReplayOutcome())
            fixture.ingester.setLife(.readOnly)
            var found = try await SampleSet.memory(of: fixture.ingester, tenants)
            found.formUnion(try SampleSet.stored(in: store.blocks))
            #expect(found == expected)
        }
    }

    private func replay(
        _ log: MemoryLog,
        into fixture: Fixture,
        skipping count: Int = 0
    ) throws {
        for (segment, bytes) in log.records.dropFirst(count) {
            fixture.ingester.replay(
                try bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                segment: segment
            )
        }
        fixture.ingester.finishReplay(ReplayOutcome())
        fixture.ingester.setLife(.readOnly)
    }
}
