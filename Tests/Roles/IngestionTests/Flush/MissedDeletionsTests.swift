import ClusterInterface
import MetricsModel
import TestSupport
import Testing
import WriteAheadLog

@testable import Ingestion

/// A returning ingester cannot flush one tenant, accepts further samples of two tenants, and then restarts or returns
/// again.
@Suite struct MissedDeletionsTests {
    private let fixture = Fixture()
    private let stalled: TenantID

    init() async throws {
        stalled = try TenantID("stalled")
        fixture.store.fail(for: [stalled])
        try await write(second: 0)
        try await restore(fixture.ingester, seen: 7)
        try await write(second: 1)
    }

    private func write(second: Int64) async throws {
        let time = Fixture.start + second * 1000
        fixture.clock.setWallClock(time)
        for tenant in [.anonymous, stalled] {
            _ = try await fixture.ingester.write(WriteBatch(tenant, Fixture.labels(0), [(time, 1)]))
        }
    }

    private func restore(_ ingester: Ingester, seen: Int64? = nil) async throws {
        ingester.setDeletionsSeen(seen)
        _ = await ingester.flushForMissedDeletions()
        try await ingester.removeMissedDeletions()
        ingester.setDeletionsSeen(nil)
    }

    /// Flushes everything, and returns the mark of each of a tenant's samples in the order in which they were stored.
    private func marks(of tenant: TenantID, in fixture: Fixture) async -> [Int64?] {
        #expect(await fixture.ingester.flushAll().failures.isEmpty)
        return fixture.store.blocks.filter { $0.record.tenant == tenant }.flatMap {
            [Int64?](repeating: $0.deletionsSeen, count: $0.record.sampleCount)
        }
    }

    @Test(arguments: [false, true])
    func `a restart keeps the mark on the old samples, and widens it only after damage`(
        isLogDamaged: Bool
    ) async throws {
        let text = try #require(fixture.ingester.unrestoredText)
        let log = MemoryLog(firstSegment: fixture.log.currentSegment + 1)
        let next = Fixture(log: log, life: nil)
        #expect(next.ingester.resumeRestoring(from: text))
        for (segment, bytes) in fixture.log.records {
            let record = try bytes.withUnsafeBytes { try LogRecord(decoding: $0) }
            next.ingester.replay(record, segment: segment)
        }
        next.ingester.finishReplay(ReplayOutcome())
        if isLogDamaged { next.ingester.forgetMarkedCuts() }
        next.ingester.setLife(.active)
        await #expect(throws: IngesterError.self) {
            try await next.ingester.select(
                SelectRequest(tenant: stalled, matchers: [], range: .all)
            )
        }

        try await restore(next.ingester)
        #expect(next.ingester.unrestoredText == nil)
        #expect(await marks(of: stalled, in: next) == [7, isLogDamaged ? 7 : nil])
        #expect(await marks(of: .anonymous, in: next) == [nil])
    }

    @Test func `after a second return each sample has the mark of the return that followed it`()
        async throws
    {
        try await restore(fixture.ingester, seen: 9)
        try await write(second: 2)
        fixture.store.fail(for: [])
        for tenant in [.anonymous, stalled] {
            #expect(await marks(of: tenant, in: fixture) == [7, 9, nil])
        }
    }

    @Test func `a flush during the replay marks all samples of the stalled tenant`() async throws {
        let next = Fixture(life: nil) { $0.maximumMemory = 1 }
        #expect(next.ingester.resumeRestoring(from: try #require(fixture.ingester.unrestoredText)))
        let (segment, bytes) = try #require(fixture.log.records.first)
        next.ingester.replay(
            try bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
            segment: segment
        )
        #expect(await next.ingester.relieveReplay() != nil)
        #expect(next.ingester.missedDeletions.seen(by: .max, of: stalled) == 7)
        #expect(next.ingester.missedDeletions.seen(by: .anonymous) == nil)

        // The next run will not have the cuts of this one.
        next.ingester.finishReplay(ReplayOutcome())
        next.ingester.setLife(.active)
        _ = await next.ingester.flushForMissedDeletions()
        #expect(
            next.ingester.unrestoredText
                == "version 1\nstalled\t7\tall\nchecksum a24a093bb4d1fb84\n"
        )
    }

    @Test func `a tenant keeps its marks while the log cannot record its flush`() async throws {
        let text = fixture.ingester.unrestoredText
        fixture.store.fail(for: [])
        fixture.log.fail()
        #expect(await fixture.ingester.flushForMissedDeletions().failures.isEmpty)
        #expect(try await !fixture.ingester.removeMissedDeletions())
        #expect(text != nil && fixture.ingester.unrestoredText == text)
    }

    @Test func `the text has a fixed format, and is refused if it is cut short or changed`() {
        let text = "version 1\na\t7\t3:7\t12:9\nb\t0\tall\nc\t5\nchecksum a2ceb9ff9351234e\n"
        var missed = MissedDeletions()
        for length in 0..<text.count {
            let isRead = missed.load(String(text.prefix(length)))
            #expect(!isRead)
        }
        for position in text.indices {
            var changed = text
            changed.replaceSubrange(position...position, with: text[position] == "8" ? "9" : "8")
            let isRead = missed.load(changed)
            #expect(!isRead)
        }
        let isRead = missed.load(text)
        #expect(isRead && missed.text == text && missed.seen(by: .anonymous) == nil)
        missed.forgetCuts()
        #expect(
            missed.text == "version 1\na\t7\tall\nb\t0\tall\nc\t5\tall\nchecksum 84a35aa645b8bad2\n"
        )
    }
}
