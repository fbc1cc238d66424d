import ClusterInterface
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import Ingestion

@Suite struct SampleChangesTests {
    private let tenant = TenantID.anonymous
    private let slot: Int64 = 600_000

    @Test func `a sample changes its ten minutes, and a duplicate nothing`() async throws {
        let fixture = Fixture()
        let start = Fixture.start
        func numbers(_ offset: Int64) async throws -> UInt64? {
            let time = start + offset * slot
            let range = TimeRange(start: time, end: time + 1)
            let changes = try await fixture.ingester.changes(of: tenant, in: range)
            return changes.last { $0.range.overlaps(range) }?.number
        }
        func write(_ samples: [(Int64, Double)]) async throws {
            _ = try await fixture.ingester.write(
                WriteBatch(tenant, Fixture.labels(1), samples)
            )
        }
        fixture.clock.advance(by: .milliseconds(10 * slot))
        let first = try await numbers(0)
        #expect(first != nil)
        try await write([(start, 1), (start + 3 * slot, 1)])
        let (old, new) = (try await numbers(0), try await numbers(3))
        #expect(old != first && new != first)
        #expect(try await numbers(1) == first)
        #expect(try await numbers(2) == first)
        try await write([(start, 1)])
        #expect(try await numbers(0) == old)
        // An out-of-order sample in slot 1, between the slots that were written above.
        try await write([(start + slot + 5, 1)])
        #expect(try await numbers(1) != first)
        #expect(try await numbers(0) == old)
        #expect(try await numbers(3) == new)
    }

    @Test func `samples that are stored and a tenant that is forgotten change nothing`()
        async throws
    {
        let fixture = Fixture()
        let before = try await fixture.ingester.changes(of: tenant, in: .all)
        _ = try await fixture.ingester.write(
            WriteBatch(tenant, Fixture.labels(1), [(Fixture.start, 1)])
        )
        let written = try await fixture.ingester.changes(of: tenant, in: .all)
        #expect(written.count == 2 && written.first == before.first)
        _ = await fixture.ingester.flushAll()
        #expect(try await fixture.ingester.changes(of: tenant, in: .all) == written)
    }

    @Test func `another ingester has other numbers`() async throws {
        let changes = try await Fixture().ingester.changes(of: tenant, in: .all)
        #expect(try await Fixture().ingester.changes(of: tenant, in: .all) != changes)
    }

    @Test func `no change is answered during a replay`() async throws {
        let fixture = Fixture(life: .replaying)
        await #expect(throws: IngesterError.self) {
            try await fixture.ingester.changes(of: tenant, in: .all)
        }
    }

    @Test func `the slots count towards the memory of the head`() throws {
        let fixture = Fixture()
        let head = try fixture.ingester.heads.head(of: tenant)
        let before = fixture.ingester.memorySize
        head.state.withLock { state in
            for number in 0..<Int64(SampleChanges.maximumCount) {
                _ = state.changes.note(number * slot, number: 1)
            }
        }
        #expect(fixture.ingester.memorySize - before >= SampleChanges.maximumCount * 16)
    }

    @Test func `the oldest of many slots become one, and no change is lost`() {
        var changes = SampleChanges()
        let count = UInt64(SampleChanges.maximumCount) + 100
        // The newest slots first, as if old data were imported.
        for number in (0..<count).reversed() {
            _ = changes.note(Int64(number) * slot, number: count - number)
        }
        let all = changes.changes(in: .all)
        #expect((SampleChanges.maximumCount / 2...SampleChanges.maximumCount).contains(all.count))
        for number in 0..<count {
            let time = Int64(number) * slot
            let found = all.last { $0.range.contains(time) }?.number
            #expect(found ?? 0 >= count - number)
        }
        #expect(changes.note(.min, number: count + 1).contains(.min))
        #expect(changes.note(.max - 1, number: count + 2).contains(.max - 1))
    }
}
