import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Ingestion

/// Flushes of a tenant whose samples lie in more windows than `CutPublisher.windowsPerTurn`.
@Suite(.timeLimit(.minutes(2))) struct FlushTurnTests {
    private static let windowCount = 3 * CutPublisher.windowsPerTurn + 5
    private let fixture = Fixture()

    /// Writes one sample into each of the windows up to the current one.
    private func backfill() async throws {
        let samples = (0..<Self.windowCount).reversed().map {
            (Fixture.start - Int64($0) * Fixture.window, Double($0))
        }
        _ = try await fixture.ingester.write(WriteBatch(.anonymous, Fixture.labels(0), samples))
        fixture.clock.setWallClock(Fixture.start + Fixture.window + Fixture.flushDelay)
    }

    @Test(arguments: [false, true])
    func `a flush stores every window once before it returns`(isUrgent: Bool) async throws {
        try await backfill()
        let written = try await SampleSet.memory(of: fixture.ingester, [.anonymous])
        let report = await isUrgent ? fixture.ingester.flushAll() : fixture.ingester.flushDue()
        #expect(report.samples == Self.windowCount && report.failures.isEmpty)
        #expect(fixture.store.calls.count == Self.windowCount)
        #expect(try SampleSet.stored(in: fixture.store.blocks) == written)
        #expect(try await SampleSet.memory(of: fixture.ingester, [.anonymous]).count == 0)
        #expect(fixture.ingester.unstoredAge ?? .max < Fixture.window)
    }

    @Test(arguments: [false, true])
    func `another tenant is flushed after one turn`(isUrgent: Bool) async throws {
        try await backfill()
        let (ingester, store, other) = (fixture.ingester, fixture.store, try TenantID("other"))
        store.close()
        let long = Task { await isUrgent ? ingester.flushAll() : ingester.flushDue() }
        while store.waitingCount == 0 { await Task.yield() }
        _ = try await ingester.write(WriteBatch(other, Fixture.labels(0), [(Fixture.start, 1)]))
        // A scheduled flush that is running picks up the new tenant itself. An urgent flush instead lets another flush
        // run between its turns, so start one in that case.
        let short = Task { await isUrgent ? ingester.flushDue() : FlushReport() }
        while isUrgent, ingester.flusher.gate.waitingCount == 0 { await Task.yield() }
        store.open()
        #expect(await long.value.samples + short.value.samples == Self.windowCount + 1)
        let block = try #require(store.blocks.first { $0.record.tenant == other })
        let position = try #require(store.calls.firstIndex(of: block.record.id))
        #expect(position <= 2 * CutPublisher.windowsPerTurn)
        #expect(store.calls.count == Self.windowCount + 1)
    }

    @Test func `another tenant's failure is reported at once, and the next flush resumes`()
        async throws
    {
        try await backfill()
        let (ingester, other) = (fixture.ingester, try TenantID("other"))
        _ = try await ingester.write(WriteBatch(other, Fixture.labels(0), [(Fixture.start, 1)]))
        fixture.store.fail(for: [other])
        let first = await ingester.flushDue()
        #expect(
            first.failures.map(\.tenant) == [other] && first.samples == CutPublisher.windowsPerTurn
        )
        #expect(await ingester.flushDue().samples == Self.windowCount - first.samples)
    }

    @Test func `a failure repeats only the windows of its own turn`() async throws {
        try await backfill()
        let (store, count) = (fixture.store, Counter())
        store.observe {
            count.increment()
            if count.count == CutPublisher.windowsPerTurn + 3 { throw StoreError.unavailable("") }
        } after: {
        }
        #expect(await fixture.ingester.flushAll().failures.count == 1)
        #expect(
            try await SampleSet.memory(of: fixture.ingester, [.anonymous]).count == Self.windowCount
        )
        let rest = await fixture.ingester.flushAll()
        #expect(rest.samples == Self.windowCount - CutPublisher.windowsPerTurn)
        #expect(try SampleSet.stored(in: store.blocks).count == Self.windowCount)
    }
}
