import ClusterInterface
import MetricsModel
import PromQL
import SuiteScheduling
import Testing

@testable import NetworkFixtures
@testable import Querying

/// Queries whose ingester never answers.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct QueryTimeoutTests {
    private let events = AsyncStream.makeStream(of: LoopbackServer.Event.self)

    @Test(arguments: [(20, nil), (3_600_000, 20), (20, 3_600_000)] as [(Int64, Int64?)])
    func `a query ends at its time limit, which a request can only shorten`(
        limit: Int64,
        requested: Int64?
    ) async {
        let querier = querier { $0.timeout = limit }
        await expectTimeout { _ = try await querier.query(request(timeout: requested)) }
    }

    @Test func `metadata requests have a time limit too`() async {
        let querier = querier { $0.timeout = 20 }
        let slow = LabelMatcher(name: Labels.metricName, equals: "slow")
        await expectTimeout {
            _ = try await querier.labelNames(
                of: TenantSet(.anonymous),
                matching: [[slow]],
                in: .all
            )
        }
    }

    @Test func `the time limit includes waiting for other queries`() async {
        let querier = querier { $0.maximumConcurrent = 1 }
        var seen = events.stream.makeAsyncIterator()
        let first = Task { _ = try await querier.query(request(timeout: nil)) }
        #expect(await seen.next() == .asked)
        await expectTimeout { _ = try await querier.query(request(timeout: 20)) }
        first.cancel()
        // The next event is the cancellation of the first query, so the second query never reached the ingester.
        #expect(await seen.next() == .cancelled)
        await #expect(throws: QueryError.self) { try await first.value }
    }

    private func querier(_ change: (inout QueryingSettings) -> Void) -> Querier {
        var settings = QueryingSettings()
        change(&settings)
        return Querier(
            settings: settings,
            directory: SlowIngester(events: events.continuation),
            store: MemoryStore(),
            workers: InlineWorkers()
        )
    }

    private func request(timeout: Int64?) -> QueryRequest {
        QueryRequest(
            tenants: TenantSet(.anonymous),
            text: "slow",
            start: 0,
            end: 0,
            step: 0,
            timeout: timeout,
            features: .standard
        )
    }

    private func expectTimeout(_ body: () async throws -> Void) async {
        let error = await #expect(throws: QueryError.self) { try await body() }
        guard case .timeout(let text) = error else {
            Issue.record("\(String(describing: error)) instead of a timeout")
            return
        }
        #expect(text == "query timed out in query execution")
    }
}
