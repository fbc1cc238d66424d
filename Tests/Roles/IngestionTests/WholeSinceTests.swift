import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Ingestion

@Suite(.timeLimit(.minutes(1))) struct WholeSinceTests {
    private let tenant = TenantID.anonymous
    private let start = Fixture.start
    private let window = Fixture.window
    /// The default limit on how far a timestamp may be in the future, in milliseconds.
    private let ahead = TenantLimits().creationGracePeriodMilliseconds

    @Test func `samples from before the start may be in blocks`() async throws {
        let fixture = Fixture()
        fixture.clock.advance(by: .milliseconds(3 * window))
        #expect(try await since(fixture) == start + ahead + 1)
    }

    @Test func `a window is in memory until it is flushed`() async throws {
        let fixture = Fixture()
        let last = start + 2 * window - 1
        try await write(fixture, [start + window, last, start + 2 * window])
        fixture.clock.setWallClock(start + 2 * window + Fixture.flushDelay)
        let before = try await since(fixture)
        #expect(before == start + ahead + 1)
        #expect(await fixture.ingester.flushDue().samples == 2)
        #expect(try await since(fixture) == last + 1)
        #expect(try await memory(fixture) == 1)
    }

    @Test func `while the store is away nothing leaves memory`() async throws {
        let fixture = Fixture()
        try await write(fixture, [start + window])
        fixture.store.fail(for: nil)
        fixture.clock.setWallClock(start + 2 * window + Fixture.flushDelay)
        #expect(await fixture.ingester.flushDue().failures.count == 1)
        #expect(try await since(fixture) == start + ahead + 1)
        #expect(try await memory(fixture) == 1)
    }

    @Test
    func `after a flush of everything the time is after the newest sample, even a future one`()
        async throws
    {
        let fixture = Fixture()
        try await write(fixture, [start + 5, start + 4 * window + 7])
        _ = await fixture.ingester.flushAll()
        #expect(try await since(fixture) == start + 4 * window + 8)
    }

    @Test func `storing a late sample does not change the time`() async throws {
        let fixture = Fixture()
        try await write(fixture, [start + 2 * window])
        try await write(fixture, [start + 7])
        fixture.clock.setWallClock(start + 2 * window)
        fixture.clock.advance(by: .milliseconds(Fixture.flushDelay))
        #expect(await fixture.ingester.flushDue().samples == 1)
        #expect(try await since(fixture) == start + ahead + 1)
    }

    @Test func `the time of a removed tenant is remembered`() async throws {
        let fixture = Fixture()
        try await write(fixture, [start + window])
        fixture.clock.setWallClock(start + 2 * window + Fixture.flushDelay)
        #expect(await fixture.ingester.flushDue().samples == 1)
        // The tenant's only series is removed from memory after two idle windows. The empty head is then removed too.
        fixture.clock.advance(by: .milliseconds(4 * window))
        _ = await fixture.ingester.flushDue()
        #expect(fixture.ingester.heads.existing(tenant) == nil)
        #expect(try await since(fixture) == start + window + 1)
        let other = try Fixture.tenant("other")
        #expect(try await fixture.ingester.wholeSince(other, departure: .min) == start + window + 1)
    }

    @Test func `an ingester that has left counts up to the newest sample that it may have had`()
        async throws
    {
        let fixture = Fixture()
        let left = start + 5 * window
        let answer = try await fixture.ingester.wholeSince(tenant, departure: left)
        #expect(answer == left + ahead + 1)
        #expect(try await fixture.ingester.wholeSince(tenant, departure: .max) == .max)
    }

    @Test func `a querier learns of the changes of the ring that only the ingester has seen`()
        async throws
    {
        let (ingester, left) = (Fixture().ingester, start + 5 * window)
        ingester.setSeenRing(instances: ["a", "b"], departure: left)
        let whole = left + ahead + 1
        func since(
            _ known: [String],
            from start: Int64,
            departure: Int64 = .min
        ) async throws -> Int64? {
            try await ingester.wholeSince(
                tenant,
                departure: departure,
                among: known,
                forQueryFrom: start
            )
        }
        #expect(try await since(["a", "b", "c"], from: whole) == whole)
        #expect(try await since(["a", "c"], from: whole) == nil)
        #expect(try await since(["a", "b"], from: whole - 1) == nil)
        #expect(try await since(["a", "b"], from: whole - 1, departure: left) == whole)
        // A querier of an earlier version sends no list of ingesters, and must get a time instead of nil.
        #expect(try await since([], from: .max) == whole)
    }

    @Test func `the tenant's limit says how far in the future samples may be`() async throws {
        var limits = TenantLimits()
        limits.creationGracePeriodMilliseconds = 1000
        let fixture = Fixture(limits: LimitsTable(defaults: limits))
        #expect(try await since(fixture) == start + 1001)
    }

    @Test func `after a restart that flushed everything only stored samples count`() async throws {
        let first = Fixture()
        first.clock.advance(by: .milliseconds(window))
        try await write(first, [start + window])
        _ = await first.ingester.flushAll()
        let past = first.ingester.storedPast
        #expect(past == StoredPast(unknownBefore: start, newest: start + window))
        let second = Fixture(past: past)
        second.clock.advance(by: .milliseconds(window))
        #expect(try await since(second) == start + window + 1)
        // The second run passes `past` on to the next run, although it has stored nothing itself.
        #expect(second.ingester.storedPast == past)
    }

    @Test func `there is no answer while the log is read`() async throws {
        let fixture = Fixture(life: .replaying)
        await #expect(throws: IngesterError.notAcceptingReads(state: "replaying its log")) {
            try await since(fixture)
        }
    }

    private func since(_ fixture: Fixture) async throws -> Int64 {
        try await fixture.ingester.wholeSince(tenant, departure: .min)
    }

    private func write(_ fixture: Fixture, _ times: [Int64]) async throws {
        let answer = try await fixture.ingester.write(
            WriteBatch(tenant, Fixture.labels(0), times.map { ($0, 1) })
        )
        #expect(answer == WriteAnswer())
    }

    private func memory(_ fixture: Fixture) async throws -> Int {
        try await SampleSet.memory(of: fixture.ingester, [tenant]).count
    }
}
