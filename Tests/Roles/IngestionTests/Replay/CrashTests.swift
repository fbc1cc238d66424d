import ClusterInterface
import Ingestion
import MetricsModel
import TestSupport
import Testing
import WriteAheadLog

/// Runs random writes and flushes, and lets the process crash after each change of log and store.
@Suite(.timeLimit(.minutes(2))) struct CrashTests {
    @Test(arguments: Effort.seeds(1...10 as ClosedRange<UInt64>))
    func `after a crash at any point, store and memory have exactly the samples of the log`(
        seed: UInt64
    ) async throws {
        var run = RandomRun(seed: seed)
        let log = MemoryLog(recordsPerSegment: 6)
        let first = Fixture(
            log: log,
            store: MemoryBlockStore(journal: log.journal),
            change: { RandomRun.settings(&$0) }
        )
        try await run.go(on: first, steps: 40)
        let events = log.journal.events
        for count in 0...events.count {
            let recovered = try Self.recover(events.prefix(count))
            let expected = run.expected(after: count)
            try await Self.check(recovered, expected, seed, count)
        }
    }

    @Test(arguments: Effort.seeds(11...16 as ClosedRange<UInt64>))
    func `no sample is lost by a second crash`(seed: UInt64) async throws {
        var run = RandomRun(seed: seed)
        let (left, crash, time) = try await Self.crash(&run)
        let second = try Self.recover(left, recordsPerSegment: 5)
        second.clock.setWallClock(time)
        second.ingester.setLife(.active)
        try await run.go(on: second, steps: 25)

        let events = second.log.journal.events
        for count in stride(from: crash, through: events.count, by: 3) {
            let recovered = try Self.recover(events.prefix(count))
            try await Self.check(recovered, run.expected(after: count), seed, count)
        }
    }

    @Test(arguments: Effort.quick([21], thorough: Array(21...28)) as [UInt64])
    func `writes during the replay survive the next crash`(
        seed: UInt64
    ) async throws {
        var run = RandomRun(seed: seed)
        let (left, crash, time) = try await Self.crash(&run)
        let second = Self.restart(left, recordsPerSegment: 5)
        second.clock.setWallClock(time)

        second.ingester.beginReplay()
        second.ingester.setLife(.replaying)
        let firstSegment = second.log.currentSegment
        let start = try second.restoreCheckpoint()
        let old = second.log.records
        for count in old.indices {
            if run.pick(below: 3) == 0 { try await run.go(on: second, steps: 3) }
            try second.replay(old[...count], from: max(start, old.positions[count]))
        }
        // Batches that arrive during the replay are themselves replayed in rounds. This test needs two rounds, which
        // takes more than 64 batches. About a third of the steps write a batch, so 280 steps are enough.
        try await run.go(on: second, steps: 280)
        var next = firstSegment
        var rounds = 0
        while true {
            let part = await second.ingester.endArrivals()
            rounds += 1
            let end = try #require(part.end)
            try second.replay(
                second.log.records.prefix { $0.segment < end },
                from: LogPosition(segment: next, offset: 0)
            )
            next = end
            guard !part.isLast else { break }
            try await run.go(on: second, steps: 10)
        }
        #expect(rounds == 2)
        second.ingester.finishReplay(ReplayOutcome())
        second.ingester.setLife(.active)
        let length = second.log.journal.count
        let memory = try await SampleSet.memory(of: second.ingester, RandomRun.tenants)
        var found = memory
        found.formUnion(try SampleSet.stored(in: second.store.blocks))
        #expect(found == run.expected(after: length), "seed \(seed)")

        try await run.go(on: second, steps: 25)
        let events = second.log.journal.events
        for count in stride(from: crash, through: events.count, by: Effort.quick(29, thorough: 7)) {
            let recovered = try Self.recover(events.prefix(count))
            try await Self.check(recovered, run.expected(after: count), seed, count)
        }
    }

    /// Lets a first process write and flush, and crash at a random point.
    ///
    /// - Returns: The changes to log and store before the crash, the number of these changes, and the time of the
    ///   crash.
    private static func crash(
        _ run: inout RandomRun
    ) async throws -> (left: ArraySlice<Journal.Event>, count: Int, time: Int64) {
        let log = MemoryLog(recordsPerSegment: 5)
        let fixture = Fixture(
            log: log,
            store: MemoryBlockStore(journal: log.journal),
            change: { RandomRun.settings(&$0) }
        )
        try await run.go(on: fixture, steps: 25)
        let crash = run.pick(below: log.journal.count + 1)
        run.restart(at: crash)
        return (log.journal.events.prefix(crash), crash, fixture.clock.wallClock)
    }

    /// Starts an ingester with the log and store that these events have left, and replays its log.
    private static func recover(
        _ events: some Sequence<Journal.Event>,
        recordsPerSegment: Int = .max
    ) throws -> Fixture {
        let fixture = restart(events, recordsPerSegment: recordsPerSegment)
        try fixture.recover()
        fixture.ingester.setLife(.readOnly)
        return fixture
    }

    private static func restart(
        _ events: some Sequence<Journal.Event>,
        recordsPerSegment: Int
    ) -> Fixture {
        Fixture.restarted(after: events, recordsPerSegment: recordsPerSegment) {
            RandomRun.settings(&$0)
        }
    }

    private static func check(
        _ fixture: Fixture,
        _ expected: SampleSet,
        _ seed: UInt64,
        _ count: Int
    ) async throws {
        var found = try await SampleSet.memory(of: fixture.ingester, RandomRun.tenants)
        // A read of a short range takes a shortcut if the head knows of no samples in it.
        for tenant in RandomRun.tenants {
            let times = found.samples.filter { $0.key.tenant == tenant }.values.flatMap(\.keys)
            for time in Dictionary(grouping: times, by: { $0 / 10_000 }).values.map({ $0[0] }) {
                let range = TimeRange(start: time, end: time + 1)
                let request = SelectRequest(tenant: tenant, matchers: [], range: range)
                let series = try await fixture.ingester.select(request)
                #expect(!series.isEmpty, "at \(time); seed \(seed), crash after \(count) events")
            }
        }
        found.formUnion(try SampleSet.stored(in: fixture.store.blocks))
        #expect(found == expected, "seed \(seed), crash after \(count) events")

        #expect(await fixture.ingester.flushAll().failures.isEmpty)
        let stored = try SampleSet.stored(in: fixture.store.blocks)
        #expect(stored == expected, "flushed; seed \(seed), crash after \(count) events")
        let left = try await SampleSet.memory(of: fixture.ingester, RandomRun.tenants)
        #expect(left.count == 0)
        let segments = fixture.log.records.map(\.segment)
        #expect(segments.allSatisfy { $0 == fixture.log.currentSegment })
    }
}
