import ClusterInterface
import Ingestion
import MetricsModel
import Synchronization
import TestSupport
import Testing

/// Checkpoints of a tenant with so many series that writes and flushes happen while they are copied.
@Suite(.timeLimit(.minutes(2))) struct CheckpointTests {
    private static let seriesCount = 20_000

    @Test func `samples that arrive while series are copied are replayed once`() async throws {
        let fixture = Fixture { $0.minimumLogPerCheckpoint = 1 }
        try await Self.scrape(0, into: fixture)
        let scrapes = Mutex(0)
        fixture.workers.interrupt {
            let number = scrapes.withLock { scrapes in
                scrapes += 1
                return scrapes
            }
            try await Self.scrape(number, into: fixture)
        }
        #expect(try await fixture.ingester.checkpointIfDue())
        fixture.workers.interrupt(nil)
        // One scrape ran before the first series was copied, and one ran partway through the copying.
        #expect(scrapes.withLock { $0 } == 2)
        try await Self.scrape(3, into: fixture)

        let expected = try await SampleSet.memory(of: fixture.ingester, [.anonymous])
        #expect(expected.count == 4 * Self.seriesCount)
        let restarted = Fixture.restarted(after: fixture.log.journal.events)
        try restarted.recover()
        restarted.ingester.setLife(.active)
        #expect(try await SampleSet.memory(of: restarted.ingester, [.anonymous]) == expected)
    }

    @Test(arguments: [-1, 1] as [Int64])
    func `the first sample of a window is found if it arrives while series are copied`(
        window: Int64
    ) async throws {
        let fixture = Fixture {
            ($0.minimumLogPerCheckpoint, $0.lateWindow) = (1, 2 * Fixture.window)
        }
        let time = Fixture.start + window * Fixture.window
        let batch = { @Sendable in WriteBatch(.anonymous, Fixture.labels(1), [($0, 1)]) }
        _ = try await fixture.ingester.write(batch(Fixture.start))
        fixture.workers.interrupt { _ = try await fixture.ingester.write(batch(time)) }
        // The closure and the fixture refer to each other.
        defer { fixture.workers.interrupt(nil) }
        #expect(try await fixture.ingester.checkpointIfDue())

        let restarted = Fixture.restarted(after: fixture.log.journal.events)
        try restarted.recover()
        restarted.ingester.setLife(.active)
        let range = TimeRange(start: time, end: time + 1)
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: range)
        #expect(try await restarted.ingester.select(request).count == 1)
    }

    @Test func `a checkpoint is completed only when the log has all its samples`() async throws {
        let fixture = Fixture { $0.minimumLogPerCheckpoint = 1 }
        fixture.log.hold()
        let batch = WriteBatch(.anonymous, Fixture.labels(1), [(Fixture.start, 1)])
        let answer = Task { try await fixture.ingester.write(batch) }
        try await eventually { fixture.log.waitingCount == 1 }
        let isWritten = Task { try await fixture.ingester.checkpointIfDue() }
        try await eventually {
            fixture.log.waitingCount == 2 || fixture.log.journal.events.checkpoint != nil
        }
        #expect(fixture.log.journal.events.checkpoint == nil)
        fixture.log.release()
        #expect(try await answer.value.refusals.isEmpty)
        #expect(try await isWritten.value)
    }

    @Test func `a tenant is copied again if a flush interrupts it`() async throws {
        let fixture = Fixture { $0.minimumLogPerCheckpoint = 1 }
        try await Self.scrape(0, into: fixture)
        let isFlushed = Mutex(false)
        fixture.workers.interrupt {
            guard isFlushed.withLock({ $0 }) == false else { return }
            isFlushed.withLock { $0 = true }
            fixture.workers.interrupt(nil)
            _ = await fixture.ingester.flushAll()
            try await Self.scrape(1, into: fixture)
        }
        #expect(try await fixture.ingester.checkpointIfDue())

        let restarted = Fixture.restarted(after: fixture.log.journal.events)
        try restarted.recover()
        restarted.ingester.setLife(.active)
        let found = try await SampleSet.memory(of: restarted.ingester, [.anonymous])
        #expect(found.count == Self.seriesCount)
    }

    @Test func `an incomplete checkpoint is not used`() async throws {
        let fixture = Fixture { $0.minimumLogPerCheckpoint = 1 }
        for time in 0..<3 as Range<Int64> {
            let sample = (Fixture.start + time, 1.0)
            _ = try await fixture.ingester.write(
                WriteBatch(.anonymous, Fixture.labels(1), [sample])
            )
        }
        #expect(try await fixture.ingester.checkpointIfDue())
        let records = try #require(fixture.log.journal.events.checkpoint)
        let restarted = Fixture.restarted(after: fixture.log.journal.events)
        #expect(throws: (any Error).self) {
            _ = try restarted.ingester.restore { add in
                for record in records.dropLast() { try record.withUnsafeBytes(add) }
                return 1
            }
        }
        try restarted.replay(restarted.log.records, from: LogPosition(segment: 0, offset: 0))
        restarted.ingester.finishReplay(ReplayOutcome())
        restarted.ingester.setLife(.active)
        #expect(try await SampleSet.memory(of: restarted.ingester, [.anonymous]).count == 3)
    }

    /// Writes a sample of each series.
    private static func scrape(_ number: Int, into fixture: Fixture) async throws {
        let time = Fixture.start + Int64(number) * 15_000
        let rows = (0..<seriesCount).map { series in
            WriteBatch.Row(labels: Fixture.labels(series), samples: [(time, Double(number))])
        }
        let answer = try await fixture.ingester.write(WriteBatch(.anonymous, rows))
        #expect(answer.refusals.isEmpty)
    }
}
