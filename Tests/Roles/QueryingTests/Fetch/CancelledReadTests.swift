import ClusterInterface
import MetricsModel
import PromQL
import Synchronization
import TestSupport
import Testing

@testable import Querying

/// Reading blocks for a query that has ended.
@Suite struct CancelledReadTests {
    private static let all = SelectRequest(tenant: .anonymous, matchers: [], range: .all)

    @Test func `after a cancellation a long series is read no further than one column`()
        async throws
    {
        let store = MemoryStore()
        let times = (0..<100_000).map { Int64($0) * 1000 }
        try store.add(
            number: 1,
            [
                (
                    labels: ["__name__": "m"] as Labels,
                    samples: SampleColumns(timestamps: times, values: times.map { Double($0) })
                )
            ]
        )
        let reader = BlockReader(store: store, cacheSize: 1 << 20, workers: SerialWorkers())
        let asked = Atomic(0)
        let fetched = FetchedSeries(
            stored: try await reader.select(Self.all, memory: .unbounded(), check: {}),
            recent: SeriesPages(),
            range: .all,
            isCancelled: { asked.wrappingAdd(1, ordering: .relaxed).newValue == 3 }
        )
        var columns = SampleColumns()
        do {
            try fetched.read(0, into: &columns)
            Issue.record("it was read to its end")
        } catch QueryError.cancelled {
            #expect(asked.load(ordering: .relaxed) == 3)
        }
        // A query that was not cancelled gets all samples from the same pages.
        try fetched.read(0, into: &columns)
        #expect(columns.timestamps == times)
    }

    @Test func `after a cancellation no more pages are opened`() async throws {
        let store = MemoryStore()
        for number in 1...8 as ClosedRange<UInt64> {
            let one = SampleColumns(timestamps: [1], values: [1])
            try store.add(number: number, [(labels: ["n": "\(number)"] as Labels, samples: one)])
        }
        let workers = CountingWorkers()
        let reader = BlockReader(store: store, cacheSize: 0, workers: workers)
        let task = Task {
            try? await hangUntilCancelled()
            return try await reader.series(Self.all)
        }
        task.cancel()
        await #expect(throws: CancellationError.self) { try await task.value }
        #expect(workers.calls.load(ordering: .relaxed) == 8)
        #expect(try await reader.series(Self.all).count == 8)
    }

    /// Counts the tasks that it runs.
    private final class CountingWorkers: EvaluationWorkers {
        let calls = Atomic(0)

        var count: Int { 1 }

        func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
            for index in 0..<count {
                calls.wrappingAdd(1, ordering: .relaxed)
                body(index)
            }
        }
    }

    @Test(arguments: ["__name__", "n"], [LabelMatcher.Operation.notMatches, .notEqual])
    func `after a cancellation a long selector tests each value at most once`(
        label: String,
        operation: LabelMatcher.Operation
    ) async throws {
        let store = MemoryStore()
        let samples = SampleColumns(timestamps: [1000], values: [1])
        let all: [Labels] = (100..<300).map { Labels([("__name__", "m\($0)"), ("n", "\($0)")]) }
        try store.add(number: 1, all.map { ($0, samples) })
        let reader = BlockReader(store: store, cacheSize: 1 << 20, workers: SerialWorkers())
        let matchers = try (0..<100).map { number in
            try LabelMatcher(name: label, operation: operation, value: ".*x\(number).*")
        }
        func read(stoppingAt limit: Int) async throws -> (seriesCount: Int, testCount: Int) {
            let asked = Atomic(0)
            let stopping = matchers.interruptibleIfSlow {
                asked.wrappingAdd(1, ordering: .relaxed).newValue >= limit
            }
            let request = SelectRequest(tenant: .anonymous, matchers: stopping, range: .all)
            let found = try await reader.series(request)
            return (found.count, asked.load(ordering: .relaxed))
        }
        let stopped = try await read(stoppingAt: 1000)
        #expect(stopped.seriesCount < 200)
        #expect(stopped.testCount < 2000)
        let whole = try await read(stoppingAt: .max)
        #expect(whole.seriesCount == 200)
        #expect(whole.testCount >= 20_000)
    }
}
