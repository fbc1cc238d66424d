import ClusterInterface
import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying

/// Checks that lists of series and label values match the samples that remain after deletions.
@Suite struct DeletedSeriesTests {
    private let tenant = TenantID.anonymous

    @Test(arguments: 1...12 as ClosedRange<UInt64>, [SeriesDeletion.Phase.ordered, .done])
    func `a list has the series with other than deleted samples`(
        seed: UInt64,
        phase: SeriesDeletion.Phase
    ) async throws {
        var random = SeededGenerator(seed: seed)
        var (places, deletions) = (
            [[MemoryIngester.Series]](repeating: [], count: 3), [SeriesDeletion]()
        )
        var left: [Labels] = []
        for pod in 100..<180 {
            let times = [
                Int64.random(in: 100..<300, using: &random), .random(in: 300..<500, using: &random),
            ]
            let range = TimeRange(
                start: .random(in: 0..<200, using: &random),
                end: .random(in: 400..<600, using: &random)
            )
            let one = series(pod, times)
            // A processed deletion applies only to blocks from an ingester that was away during the deletion. So in
            // that phase all series go into the block, which has index 2.
            places[phase == .done ? 2 : .random(in: 0...2, using: &random)].append(one)
            deletions.append(deletion(pod, range, phase))
            if !times.allSatisfy(range.contains) { left.append(one.labels) }
        }
        let fetcher = try fetcher(places, deletions)
        for limit in [1, 2, 7, 1000, nil] {
            let (request, count) = (request(limit), limit ?? .max)
            #expect(try await fetcher.series(request).prefix(count) == left.prefix(count))
            #expect(
                try await fetcher.labelValues("pod", request).prefix(count)
                    == left.compactMap { $0.value(of: "pod") }.prefix(count)
            )
        }
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>, [false, true])
    func `a list has only the series with samples in its range`(
        seed: UInt64,
        deletes: Bool
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let times = (0..<40).map { _ in
            [Int64.random(in: 100..<300, using: &random), .random(in: 300..<500, using: &random)]
        }
        let all = times.indices.map { series(100 + $0, times[$0]) }
        let fetcher = try fetcher([[], [], all], deletes ? [deletion(100, .all, .ordered)] : [])
        // Some ranges are near earlier ones, whose answers are cached.
        for limit in repeatElement([1, 3, nil] as [Int?], count: 10).joined() {
            var request = request(limit)
            let (start, count) = (Int64.random(in: 50..<500, using: &random), limit ?? .max)
            request.range = TimeRange(
                start: start,
                end: start + .random(in: 1..<150, using: &random)
            )
            let expected = times.indices.dropFirst(deletes ? 1 : 0)
                .filter { times[$0].contains(where: request.range.contains) }.prefix(count)
            #expect(
                try await Array(fetcher.series(request).prefix(count))
                    == expected.map { all[$0].labels }
            )
            #expect(
                try await Array(fetcher.labelValues("pod", request).prefix(count))
                    == expected.map { "\(100 + $0)" }
            )
            #expect(try await fetcher.labelNames(request).isEmpty == expected.isEmpty)
        }
    }

    @Test func `a short list needs little memory while a deletion is pending`() async throws {
        let many = (1000..<9000).map { series($0, [5]) }
        let deletions = [deletion(1000, TimeRange(start: 0, end: 10), .ordered)]
        var recent = try fetcher([many, [], [many[1]]], deletions)
        recent.lists = MemoryAccount(name: "limit", limit: 100_000)
        #expect(try await recent.series(request(2)).prefix(2) == [many[1].labels, many[2].labels])
        let stored = try fetcher([[], [], many], deletions)
        #expect(try await stored.labelValues("pod", request(2)).prefix(2) == ["1001", "1002"])
        #expect(stored.lists.current < 100_000)
    }

    private func request(_ limit: Int?) -> SelectRequest {
        var request = SelectRequest(tenant: tenant, matchers: [], range: .all)
        request.limit = limit
        return request
    }

    private func series(_ pod: Int, _ times: [Int64]) -> MemoryIngester.Series {
        .init(labels: ["__name__": "m", "pod": "\(pod)"], samples: times.map { ($0, 1) })
    }

    private func deletion(
        _ pod: Int,
        _ range: TimeRange,
        _ phase: SeriesDeletion.Phase
    ) -> SeriesDeletion {
        SeriesDeletion(
            tenant: tenant,
            number: Int64(pod),
            selectors: ["m{pod='\(pod)'}"],
            range: range,
            phase: phase
        )
    }

    /// - Parameter places: The series of two ingesters and of a block.
    private func fetcher(
        _ places: [[MemoryIngester.Series]],
        _ deletions: [SeriesDeletion]
    ) throws -> Fetcher {
        let store = MemoryStore()
        try store.add(tenant, number: 1, deletionsSeen: 0, places[2])
        let ingesters = (0...1).map {
            MemoryIngester(name: "\($0)", data: [tenant: places[$0]], calls: CallList())
        }
        return Fetcher(
            directory: FixedDirectory(ingesters: ingesters),
            blocks: BlockReader(store: store, cacheSize: 1 << 20, workers: SerialWorkers()),
            deletions: MemoryDeletions(deletions),
            clock: ManualClock()
        )
    }

    @Test(arguments: [false, true], [0, 50] as [Int64])
    func `a series is not listed for hidden samples in another part of its block`(
        isExpired: Bool,
        start: Int64
    ) async throws {
        let deletions = isExpired ? [] : [deletion(1, TimeRange(start: 0, end: 10), .ordered)]
        var fetcher = try fetcher([[], [], [series(1, [5]), series(2, [5, 90])]], deletions)
        if isExpired { fetcher.retention = Retention(now: { 100 }, of: { _ in 80 }) }
        var request = request(nil)
        request.range.start = start
        #expect(try await fetcher.series(request).map { $0.value(of: "pod") } == ["2"])
        #expect(try await fetcher.labelValues("pod", request) == ["2"])
    }
}
