import ClusterInterface
import HeadStorage
import MetricsModel
import Synchronization
import TestSupport
import Testing
import WriteAheadLog

@testable import Ingestion

/// One tenant sends more new series than memory holds.
@Suite(.timeLimit(.minutes(5))) struct FloodTests {
    private static let limit = 1_500_000
    private let flooding = TenantID.anonymous
    private let start = Fixture.start

    private static func batch(
        _ tenant: TenantID,
        _ series: Range<Int>,
        at time: Int64
    ) -> WriteBatch {
        WriteBatch(
            tenant,
            series.map { .init(labels: Fixture.labels($0), samples: [(time, Double($0))]) }
        )
    }

    /// Writes new series until they are refused.
    ///
    /// - Returns: The number after the last series that was accepted.
    private func flood(_ fixture: Fixture, from first: Int = 0) async throws -> Int {
        for next in stride(from: first, to: first + 100_000, by: 50) {
            do {
                _ = try await fixture.ingester.write(
                    Self.batch(flooding, next..<next + 50, at: fixture.clock.wallClock)
                )
            } catch IngesterError.overloaded {
                return next
            }
        }
        Issue.record("the flood was not stopped")
        return first
    }

    private func seriesCount(_ fixture: Fixture) async throws -> Int {
        try await fixture.ingester.statistics(of: flooding).first?.seriesCount ?? 0
    }

    @Test func `new series wait before memory is full, and known ones are stored`() async throws {
        let fixture = Fixture { $0.maximumMemory = Self.limit }
        // The test does not call `watchMemory()`, as if the ingester were busy with a long flush.
        let end = try await flood(fixture)
        #expect((Self.limit / 10 * 9..<Self.limit).contains(fixture.ingester.memorySize))
        #expect(
            try await fixture.ingester.write(Self.batch(flooding, 0..<50, at: start + 1))
                == WriteAnswer()
        )
        await #expect(throws: IngesterError.self) {
            try await fixture.ingester.write(Self.batch(flooding, end - 5..<end + 5, at: start + 1))
        }
        #expect(try await SampleSet.memory(of: fixture.ingester, [flooding]).count == end + 55)
        let small = try Fixture.tenant("small")
        #expect(
            try await fixture.ingester.write(Self.batch(small, 0..<50, at: start)) == WriteAnswer()
        )
    }

    @Test func `the memory that a flush needs causes no further refusals`() async throws {
        let fixture = Fixture { $0.maximumMemory = Self.limit }
        _ = try await flood(fixture)
        fixture.store.fail(for: nil)
        #expect(await fixture.ingester.watchMemory()?.failures.count == 1)
        #expect(fixture.ingester.memorySize > Self.limit)
        #expect(
            try await fixture.ingester.write(Self.batch(flooding, 0..<50, at: start + 1))
                == WriteAnswer()
        )
    }

    @Test func `flushed series leave memory, and come back with their labels`() async throws {
        let fixture = Fixture { $0.maximumMemory = Self.limit }
        let end = try await flood(fixture)
        #expect(await fixture.ingester.watchMemory()?.samples == end)
        #expect(try await seriesCount(fixture) == 0)
        #expect(fixture.ingester.memorySize < Self.limit / 5)
        let row = WriteBatch.Row(
            labels: Fixture.labels(0),
            samples: [(start + 1, 1)],
            hasKey: false
        )
        #expect(try await fixture.ingester.write(WriteBatch(flooding, [row])).unknownRows == [0])
        #expect(try await flood(fixture, from: end) > end + end / 2)
    }

    @Test func `the records of a past flood cause no early flush`() async throws {
        let fixture = Fixture { $0.maximumMemory = Self.limit }
        let end = try await flood(fixture)
        _ = await fixture.ingester.flushAll()
        let now = start + 3 * Fixture.window
        fixture.clock.setWallClock(now)
        // These series have the highest numbers. All others are idle, and the flush removes them.
        let survivors = end - 10..<end
        _ = try await fixture.ingester.write(Self.batch(flooding, survivors, at: now))
        _ = await fixture.ingester.flushDue()
        let head = try #require(fixture.ingester.heads.existing(flooding))
        head.measure()
        let other = try Fixture.tenant("other")
        var next = 0
        while fixture.ingester.memorySize <= Self.limit / 5 * 4 {
            _ = try await fixture.ingester.write(Self.batch(other, next..<next + 50, at: now))
            next += 50
        }
        #expect(await fixture.ingester.watchMemory() == nil)
        #expect(head.state.withReadLock { $0.head.seriesNumbers } == 0..<10)

        _ = try await fixture.ingester.write(Self.batch(flooding, survivors, at: now + 1))
        let expected = try await SampleSet.memory(of: fixture.ingester, [flooding])
        #expect(expected.count == 20)
        let restarted = Fixture.restarted(after: fixture.log.journal.events)
        try restarted.recover()
        restarted.ingester.setLife(.active)
        #expect(try await SampleSet.memory(of: restarted.ingester, [flooding]) == expected)
    }

    @Test(arguments: [false, true])
    func `a replay removes the same series, so that memory stays bounded`(
        hasCheckpoints: Bool
    ) async throws {
        let change = { (settings: inout Fixture.Settings) in
            settings.maximumMemory = Self.limit
            settings.minimumLogPerCheckpoint = hasCheckpoints ? 1 : .max
        }
        let fixture = Fixture(change: change)
        let small = try Fixture.tenant("small")
        var end = 0
        for round in 0..<3 {
            fixture.clock.advance(by: .milliseconds(1000))
            let now = fixture.clock.wallClock
            // A second tenant writes to the same log as the flooding tenant.
            _ = try await fixture.ingester.write(Self.batch(small, 0..<5, at: now))
            end = try await flood(fixture, from: end)
            _ = await fixture.ingester.flushAll()
            // These series have the highest numbers, so they are renumbered when the others are removed. One of them
            // gets an out-of-order sample.
            let survivors = end - 20..<end
            _ = try await fixture.ingester.write(Self.batch(flooding, survivors, at: now + 2))
            _ = try await fixture.ingester.write(Self.batch(flooding, end - 1..<end, at: now - 1))
            _ = try await fixture.ingester.write(Self.batch(small, 0..<5, at: now + 1))
            if round < 2 { _ = try await fixture.ingester.checkpointIfDue() }
            await fixture.ingester.removeEmptySeries(
                of: try #require(fixture.ingester.heads.existing(flooding))
            )
            _ = try await fixture.ingester.write(Self.batch(flooding, survivors, at: now + 3))
            #expect(await fixture.ingester.watchMemory() == nil)
        }
        // Resend the newest sample of a series that has left memory. It must not be dropped as a duplicate.
        _ = try await fixture.ingester.write(
            Self.batch(flooding, end - 30..<end - 29, at: fixture.clock.wallClock)
        )
        let expected = try await SampleSet.memory(of: fixture.ingester, [flooding, small])
        #expect(expected.count == 20 + 1 + 20 + 1 + 5)
        #expect(try await seriesCount(fixture) == 21)

        // Restart with all log segments, even the removed ones, as if a third tenant still needed them.
        let events = fixture.log.journal.events.filter {
            if case .removed = $0 { false } else { true }
        }
        let restarted = Fixture.restarted(after: events, change: change)
        let first = try restarted.restoreCheckpoint()
        #expect((first.segment > 0) == hasCheckpoints)
        let records = restarted.log.records
        for (record, position) in zip(records, records.positions) where position >= first {
            restarted.ingester.replay(
                try record.bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                at: position
            )
            // A flush can add up to a third to the memory use, so allow that much above the limit.
            #expect(restarted.ingester.memorySize < Self.limit / 3 * 4)
        }
        restarted.ingester.finishReplay(ReplayOutcome())
        restarted.ingester.setLife(.active)
        #expect(try await SampleSet.memory(of: restarted.ingester, [flooding, small]) == expected)
        #expect(try await seriesCount(restarted) == 21)
        #expect(restarted.ingester.memorySize < Self.limit / 5)
    }

    @Test func `a replay follows series that are moved while their segment is read`() async throws {
        let fixture = Fixture()
        _ = try await fixture.ingester.write(Self.batch(flooding, 0..<3000, at: start))
        _ = await fixture.ingester.flushAll()
        let head = try #require(fixture.ingester.heads.existing(flooding))
        // Simulate a write that arrives during a removal of series, after the removal has rotated the log.
        fixture.log.rotate()
        _ = try await fixture.ingester.write(Self.batch(flooding, 2990..<3000, at: start + 1))
        let removal = LoggedRemoval(series: Self.batch(flooding, 0..<2990, at: start).fingerprints)
        head.state.withLock { fixture.ingester.remove(removal, of: flooding, from: &$0) }
        _ = try await fixture.ingester.write(Self.batch(flooding, 2990..<3010, at: start + 2))

        let events = fixture.log.journal.events.filter {
            if case .removed = $0 { false } else { true }
        }
        let restarted = Fixture.restarted(after: events)
        try restarted.recover()
        restarted.ingester.setLife(.active)
        let expected = try await SampleSet.memory(of: fixture.ingester, [flooding])
        #expect(expected.count == 30)
        #expect(try await SampleSet.memory(of: restarted.ingester, [flooding]) == expected)
        #expect(restarted.ingester.memorySize < fixture.ingester.memorySize / 2)
    }

    @Test func `a read finds series that are moved while it is under way`() async throws {
        let fixture = Fixture { $0.pieceSize = 256 }
        _ = try await fixture.ingester.write(Self.batch(flooding, 0..<3000, at: start))
        _ = await fixture.ingester.flushAll()
        _ = try await fixture.ingester.write(Self.batch(flooding, 2700..<3000, at: start + 1))
        let head = try #require(fixture.ingester.heads.existing(flooding))
        let count = Mutex(0)
        let request = SelectRequest(tenant: flooding, matchers: [], range: .all)
        try await fixture.ingester.streamSeries(request) { piece in
            count.withLock { $0 += piece.count }
            await fixture.ingester.removeEmptySeries(of: head)
        }
        #expect(count.withLock { $0 } == 300)
        #expect(head.state.withReadLock { $0.head.seriesNumbers } == 0..<300)
    }
}
