import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying

/// Queries that end before they are complete.
@Suite(.timeLimit(.minutes(1))) struct QueryEndTests {
    private let calls = CallList()

    private var hanging: FixedDirectory {
        FixedDirectory(ingesters: [
            MemoryIngester(name: "slow", mood: .hanging, calls: calls)
        ])
    }

    @Test func `a cancelled query ends as cancelled`() async throws {
        let querier = Querier(hanging)
        for _ in 0..<20 {
            let before = calls.all.count
            let task = Task { _ = try await querier.query(QueryRequest("up", at: 0)) }
            try await eventually { calls.all.count > before }
            task.cancel()
            await expect(.cancelled, of: task)
        }
    }

    @Test func `a query that is cancelled before it begins ends as cancelled`() async throws {
        let querier = Querier(hanging)
        let task = Task {
            try? await hangUntilCancelled()
            _ = try await querier.query(QueryRequest("up", at: 0))
        }
        task.cancel()
        await expect(.cancelled, of: task)
    }

    /// Advances by a millisecond whenever it is read, and never wakes a sleeper, like a machine whose timers are late.
    private struct SteppingClock: Clock {
        private let base = ManualClock()

        var minimumResolution: Duration { base.minimumResolution }
        var now: ManualClock.Instant {
            base.advance(by: .milliseconds(1))
            return base.now
        }

        func sleep(until deadline: ManualClock.Instant, tolerance: Duration?) async throws {
            try await hangUntilCancelled()
        }
    }

    @Test func `a query ends as a timeout wherever it notices its time limit`() async throws {
        let (store, times) = (MemoryStore(), Array(stride(from: Int64(0), to: 600_000, by: 1000)))
        let samples = SampleColumns(timestamps: times, values: times.map { Double($0) })
        try store.add(number: 1, (0..<5).map { (["__name__": "load", "pod": "\($0)"], samples) })
        for timeout in Int64(1)... {
            let querier = Querier(FixedDirectory(ingesters: []), store, clock: SteppingClock())
            do {
                _ = try await querier.query(
                    QueryRequest(
                        "sum(rate(load[5m]))",
                        at: 0,
                        to: 600_000,
                        step: 60_000,
                        timeout: timeout
                    )
                )
                #expect(timeout > 5)
                return
            } catch {
                try #require(
                    "\(error)" == "query timed out in query execution",
                    "after \(timeout) ms"
                )
            }
        }
    }

    @Test func `queries above the limit are refused`() async throws {
        let querier = Querier(hanging) {
            $0.maximumConcurrent = 1
            $0.maximumWaiting = 0
        }
        let first = Task { _ = try await querier.query(QueryRequest("up", at: 0)) }
        try await eventually { !calls.all.isEmpty }
        await expect(
            .tooManyWaiting,
            of: Task { _ = try await querier.query(QueryRequest("up", at: 0)) }
        )
        first.cancel()
        await expect(.cancelled, of: first)
    }

    @Test func `a rule does not wait for the queries of clients`() async throws {
        let querier = Querier(hanging) {
            $0.maximumConcurrent = 1
            $0.maximumWaiting = 0
        }
        let client = Task { _ = try await querier.query(QueryRequest("up", at: 0)) }
        try await eventually { !calls.all.isEmpty }
        let rule = Task {
            var request = QueryRequest("up", at: 0)
            request.isForRule = true
            _ = try await querier.query(request)
        }
        try await eventually { calls.all.count == 2 }
        for task in [client, rule] {
            task.cancel()
            await expect(.cancelled, of: task)
        }
    }

    @Test func `a query in the list can be cancelled by those who may`() async throws {
        let querier = Querier(hanging) { $0.maximumConcurrent = 1 }
        let first = Task { _ = try await querier.query(QueryRequest("up", at: 7)) }
        try await eventually { !calls.all.isEmpty && querier.activeQueries.count == 1 }
        let second = Task { _ = try await querier.query(QueryRequest("down", at: 7)) }
        try await eventually { querier.activeQueries.count == 2 }
        let active = querier.activeQueries
        #expect(active.map(\.subject.text) == ["up", "down"])
        #expect(active[0].queued != nil && active[1].queued == nil)
        #expect(active[0].subject.start == 7 && active[0].subject.kind == "instant")

        #expect(!querier.cancel(active[0].id) { _ in false })
        for (task, query) in zip([second, first], active.reversed()) {
            #expect(querier.cancel(query.id) { $0 == TenantSet(.anonymous) })
            await expect(.cancelled, of: task)
            #expect(!querier.cancel(query.id) { _ in true })
        }
        #expect(querier.activeQueries.isEmpty)
        #expect(querier.costs { _ in true }.map(\.count) == [1, 1])
    }

    @Test func `a result that holds the memory account of its read is released`() async throws {
        let querier = Querier(FixedDirectory(ingesters: []))
        let subject = QuerySubject(.series, TenantSet(.anonymous), "", in: .all)
        weak var account: MemoryAccount?
        account = try await querier.gate.run(subject) { $0.memory }.value
        try await eventually { account == nil }
    }

    private enum End {
        case cancelled
        case tooManyWaiting
    }

    private func expect(_ end: End, of task: Task<Void, any Error>) async {
        switch (end, await task.result) {
        case (.cancelled, .failure(QueryError.cancelled)): break
        case (.tooManyWaiting, .failure(QueryError.tooManyWaiting(limit: 0))): break
        case (_, let result): Issue.record("\(result) instead of \(end)")
        }
    }
}
