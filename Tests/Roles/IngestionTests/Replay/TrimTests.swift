import ClusterInterface
import Ingestion
import MetricsModel
import TestSupport
import Testing
import WriteAheadLog

/// Samples that were flushed for a deletion are not replayed, even if all log records of cuts are unreadable.
@Suite(.timeLimit(.minutes(2))) struct TrimTests {
    private let fixture: Fixture

    init() {
        let log = MemoryLog(recordsPerSegment: 6)
        fixture = Fixture(log: log, store: MemoryBlockStore(journal: log.journal)) {
            RandomRun.settings(&$0)
        }
    }

    /// Writes a sample of a series that nothing else writes.
    private func write(_ name: String, of tenant: TenantID = .anonymous) async throws {
        let batch = WriteBatch(tenant, ["__name__": name], [(fixture.clock.wallClock, 1)])
        #expect(try await fixture.ingester.write(batch) == WriteAnswer())
    }

    /// A new process, for which all records of cuts are damaged.
    private func restart() -> Fixture {
        // Replace each cut record with a dummy record, so that the other records keep their positions.
        let blank = LogRecordEncoder.cutFinished(tenant: .anonymous, id: 0)
        let events = fixture.log.journal.events.map { event -> Journal.Event in
            guard case .appended(let bytes, let segment) = event else { return event }
            return switch bytes.withUnsafeBytes({ try? LogRecord(decoding: $0) }) {
            case .cutBegun, .cutFinished: .appended(blank, segment: segment)
            default: event
            }
        }
        return Fixture.restarted(after: events) { RandomRun.settings(&$0) }
    }

    private func names(in restarted: Fixture) async throws -> [String] {
        restarted.ingester.setLife(.readOnly)
        return try await SampleSet.memory(of: restarted.ingester, [.anonymous]).samples.keys
            .map { "\($0.labels.name)" }
    }

    @Test(arguments: Effort.seeds(1...20 as ClosedRange<UInt64>))
    func `only the samples after the flush come back`(seed: UInt64) async throws {
        var run = RandomRun(seed: seed)
        try await run.go(on: fixture, steps: 40)
        fixture.store.fail(for: [])
        // This unflushed sample keeps the current and later segments from being deleted.
        try await write("keeper", of: SampleTenant.other)
        try await write("deleted")
        if seed.isMultiple(of: 2) { _ = try await fixture.ingester.checkpointIfDue() }
        try await fixture.ingester.storeSamples(of: .anonymous)
        try await write("later")

        let restarted = restart()
        try restarted.recover()
        #expect(try await names(in: restarted) == ["later"])
        var found = try await SampleSet.memory(of: restarted.ingester, RandomRun.tenants)
        found.formUnion(try SampleSet.stored(in: restarted.store.blocks))
        #expect(found.count == run.expected(after: .max).count + 3)
    }

    @Test func `a checkpoint from the time of the flush is not used`() async throws {
        try await write("keeper", of: SampleTenant.other)
        for number in 0..<40 { try await write("deleted_\(number)") }
        fixture.log.hold()
        let flush = Task { try await fixture.ingester.storeSamples(of: .anonymous) }
        try await eventually { fixture.log.waitingCount == 1 }
        let later = Task { try await write("later") }
        try await eventually { fixture.log.waitingCount == 2 }
        // A checkpoint waits for the log after it has copied all heads.
        let checkpoint = Task { try await fixture.ingester.checkpointIfDue() }
        try await eventually { fixture.log.waitingCount == 3 }
        fixture.log.release()
        #expect(try await checkpoint.value)
        _ = try await (flush.value, later.value)

        let restarted = restart()
        let error = #expect(throws: (any Error).self) { try restarted.restoreCheckpoint() }
        #expect(error.map { "\($0)" }?.hasSuffix("were deleted") == true)
        try restarted.replay(restarted.log.records, from: LogPosition(segment: 0, offset: 0))
        restarted.ingester.finishReplay(ReplayOutcome())
        #expect(try await names(in: restarted) == ["later"])
    }
}
