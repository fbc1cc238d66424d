import ClusterInterface
import Compaction
import EmbeddedStorage
import MetricsModel
import PromQL
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Querying
@testable import StorageFixtures

/// Results are cached while blocks are added, merged and removed.
@Suite struct ResultsCacheCompactionTests {
    private static let queries = [
        "sum by (Zone) (rate(metric_1[5m]))", "metric_2", "avg(metric_3 + on (instance) metric_3)",
        "count by (__name__) ({instance!=\"\"})", "histogram_sum(sum(metric_2))",
        "topk(3, metric_4)",
        "max_over_time(metric_5[30m] offset 1h)", "absent(metric_6)", "time()",
        "metric_1 and on () vector(1)",
        "sum(metric_0 @ end())",
    ]

    @Test(arguments: Effort.seeds(1...4 as ClosedRange<UInt64>))
    func `an answer has the same bits with and without kept results`(seed: UInt64) async throws {
        let fixture = try DayFixture.replicated(seriesCount: 20, seed: seed)
        try await StoreFixture.with { place in
            let compactor = place.compactor()
            let querier = place.querier()
            var random = SeededGenerator(seed: seed)
            func compare() async throws {
                for query in Self.queries.shuffled(using: &random).prefix(5) {
                    var request = Self.request(query, step: .random(in: 1...8, using: &random))
                    let answer = try await querier.query(request)
                    request.usesKeptResults = false
                    let fresh = try await querier.query(request)
                    #expect(Self.bits(answer) == Self.bits(fresh), "\(query)")
                    #expect(answer.warnings == fresh.warnings && answer.infos == fresh.infos)
                }
            }
            for (number, block) in fixture.blocks.shuffled(using: &random).enumerated() {
                try await place.store.publish(block)
                if number % 6 == 0 { try await compare() }
            }
            try await compare()
            #expect(try await compactor.runPass().merges == 1)
            try await compare()
            try await compare()
        }
    }

    @Test func `a second query reads nothing again`() async throws {
        let fixture = try DayFixture.replicated(seriesCount: 10)
        try await StoreFixture.with { place in
            for block in fixture.blocks { try await place.store.publish(block) }
            let counts = Mutex<[Int]>([])
            var settings = QueryingSettings()
            settings.onFinished = { query in counts.withLock { $0.append(query.samples) } }
            let querier = Querier(
                settings: settings,
                directory: NoIngesters(),
                store: place.store,
                deletions: place.store,
                workers: InlineWorkers()
            )
            for _ in 0..<2 { _ = try await querier.query(Self.request("metric_1", step: 2)) }
            let read = counts.withLock { $0 }
            #expect(read.count == 2 && read[0] > 0 && read[1] == 0, "\(read)")
        }
    }

    /// From noon of the day before to noon of the day after.
    ///
    /// - Parameter step: In quarters of an hour.
    private static func request(_ query: String, step: Int64) -> QueryRequest {
        QueryRequest(
            tenants: TenantSet(.anonymous),
            text: query,
            start: DayFixture.day - 12 * DayFixture.hour,
            end: DayFixture.day + 36 * DayFixture.hour,
            step: step * DayFixture.hour / 4,
            features: .standard
        )
    }

    private static func bits(_ result: QueryResult) -> [String] {
        guard case .matrix(let series) = result.value else { return ["\(result.value)"] }
        return series.map { one in
            "\(one.labels) \(one.timestamps) \(one.values.map(\.bitPattern)) \(one.histograms)"
        }
    }
}
