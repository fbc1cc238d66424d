import ClusterInterface
import MetricsModel
import Scheduling
import TestSupport
import Testing

@testable import Ingestion

/// Large selections that several tasks read while writes continue.
@Suite(.timeLimit(.minutes(2))) struct ParallelReadTests {
    private static let seriesCount = 9000
    private static let all = SelectRequest(tenant: .anonymous, matchers: [], range: .all)

    private static func batch(_ numbers: Range<Int>, at time: Int64) -> WriteBatch {
        WriteBatch(
            .anonymous,
            numbers.map { .init(labels: Fixture.labels($0), samples: [(time, Double($0))]) }
        )
    }

    @Test func `several tasks find each series once, in the same order as one task`() async throws {
        var found: [[SelectedSeries]] = []
        for concurrency in [1, 4] {
            let fixture = Fixture { $0.readConcurrency = concurrency }
            _ = try await fixture.ingester.write(
                Self.batch(0..<Self.seriesCount, at: Fixture.start)
            )
            found.append(try await fixture.ingester.select(Self.all))
        }
        #expect(found[0].count == Self.seriesCount)
        #expect(found[0].map(\.labels) == found[1].map(\.labels))
        #expect(found[0].map(\.chunks) == found[1].map(\.chunks))
    }

    @Test func `a read during writes sees all samples that were stored before it`()
        async throws
    {
        let fixture = Fixture { $0.readConcurrency = 3 }
        _ = try await fixture.ingester.write(Self.batch(0..<Self.seriesCount, at: Fixture.start))
        try await withThrowingTaskGroup(of: Void.self) { group in
            for writer in 0..<2 {
                group.addTask {
                    for step in 1...5 as ClosedRange<Int64> {
                        let first = Self.seriesCount + (writer * 5 + Int(step)) * 300
                        let time = Fixture.start + step * 1000
                        _ = try await fixture.ingester.write(
                            Self.batch(first..<first + 300, at: time)
                        )
                        let old = writer * 3000..<writer * 3000 + 3000
                        _ = try await fixture.ingester.write(Self.batch(old, at: time))
                    }
                }
            }
            for _ in 0..<2 {
                group.addTask {
                    for _ in 0..<5 {
                        let labels = try await fixture.ingester.select(Self.all).map(\.labels)
                        let known = Set(labels)
                        #expect(known.count == labels.count)
                        #expect(
                            (0..<Self.seriesCount).allSatisfy { known.contains(Fixture.labels($0)) }
                        )
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(try await fixture.ingester.series(Self.all).count == Self.seriesCount + 3000)
    }

    @Test func `short of memory, large reads of every kind are refused and small ones are not`()
        async throws
    {
        let ledger = MemoryLedger(processSize: 1000)
        ledger.note(residentSize: 850)
        let fixture = Fixture { $0.ledger = ledger }
        let ingester = fixture.ingester
        _ = try await ingester.write(Self.batch(0..<100, at: Fixture.start))
        #expect(try await ingester.select(Self.all).count == 100)
        _ = try await ingester.write(Self.batch(100..<Self.seriesCount, at: Fixture.start))
        let shortage = IngesterError(try #require(ledger.shortage(forLargeWorkOf: Self.all.tenant)))
        await #expect(throws: shortage) { try await ingester.select(Self.all) }
        await #expect(throws: shortage) { try await ingester.pages(Self.all) }
        await #expect(throws: shortage) { try await ingester.series(Self.all) }
    }

    @Test func `a read that is cancelled ends between two slices`() async throws {
        let fixture = Fixture { $0.readConcurrency = 3 }
        _ = try await fixture.ingester.write(Self.batch(0..<Self.seriesCount, at: Fixture.start))
        let task = Task {
            try? await hangUntilCancelled()
            return try await fixture.ingester.select(Self.all)
        }
        task.cancel()
        await #expect(throws: CancellationError.self) { try await task.value }
    }
}
