import ClusterInterface
import MetricsModel
import PromQL
import Synchronization
import Testing

@testable import Querying

@Suite struct ResultsCacheRetentionTests {
    private static let minute: Int64 = 60_000

    /// Shortens the retention in the middle of a query, after the query has looked it up `longAnswers` times.
    @Test(arguments: 0..<40)
    func `samples that a short retention has hidden are found when it is long again`(
        longAnswers: Int
    ) async throws {
        let series = MemoryIngester.Series(
            labels: ["__name__": "m"],
            samples: (0..<120).map { (Int64($0) * Self.minute, 1) }
        )
        let changes = [SampleChange(range: .all, number: 1)]
        let ingester = MemoryIngester(data: [.anonymous: [series]], changes: changes)
        let remaining = Mutex(longAnswers)
        let querier = Querier(FixedDirectory(ingesters: [ingester])) { settings in
            settings.retention = Retention(now: { 120 * Self.minute }) { _ in
                remaining.withLock { remaining in
                    remaining -= 1
                    return remaining < 0 ? 30 * Self.minute : 0
                }
            }
        }
        var request = QueryRequest("m", at: 0, to: 119 * Self.minute, step: Self.minute)
        _ = try await querier.query(request)
        remaining.withLock { $0 = .max }
        let cached = try await querier.query(request).text
        request.usesKeptResults = false
        let isSame = try await querier.query(request).text == cached
        #expect(isSame)
    }
}
