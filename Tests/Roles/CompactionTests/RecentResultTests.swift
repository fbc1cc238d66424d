import ClusterInterface
import Compaction
import Foundation
import Ingestion
import MetricsModel
import PromQL
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Querying
@testable import StorageFixtures

/// Results are cached while most of their samples are in the memory of ingesters.
@Suite struct RecentResultTests {
    private static let minute: Int64 = 60_000
    private static let queries = [
        "sum by (zone) (rate(requests_total[5m]))", "avg(temperature)",
        "sum(avg by (zone) (temperature))", "avg_over_time(temperature[30m])",
        "topk(3, temperature > 10)", "stddev(temperature offset 20m)",
        // The result has an info annotation, because the metric's name does not look like that of a counter.
        "sum(rate(temperature[5m]))",
        "max_over_time(sum(temperature)[20m:2m])",
    ]

    @Test(arguments: [1, 3])
    func `an answer has the same bits with and without kept results`(count: Int) async throws {
        let settings = FuzzSettings.current(seed: UInt64(count))
        var random = SeededGenerator(seed: settings.seed)
        try await Self.withGroup(count) { place, group in
            let reads = Reads()
            let querier = Self.querier(place, group, reads)
            let panels = Self.queries.shuffled(using: &random).prefix(4).map { query in
                (
                    query: query, hours: Int64.random(in: 1...5, using: &random),
                    step: Int64.random(in: 1...6, using: &random) * 30_000
                )
            }
            for number in 0..<Effort.quick(10, thorough: 40) {
                let action = try await Self.change(place, group, &random)
                for panel in panels.shuffled(using: &random).prefix(2) {
                    let end = group.now / panel.step * panel.step
                    var request = QueryRequest(
                        tenants: TenantSet(.anonymous),
                        text: panel.query,
                        start: end - panel.hours * 60 * Self.minute,
                        end: end,
                        step: panel.step,
                        features: .standard
                    )
                    let answer = try await querier.query(request)
                    request.usesKeptResults = false
                    let fresh = try await querier.query(request)
                    let isSame =
                        Self.bits(answer) == Self.bits(fresh)
                        && answer.warnings == fresh.warnings && answer.infos == fresh.infos
                    #expect(isSame, "\(panel) after \(action), change \(number)")
                }
            }
            let counts = reads.counts
            let kept = counts.indices.filter { $0 % 2 == 0 }.reduce(0) { $0 + counts[$1] }
            let fresh = counts.indices.filter { $0 % 2 == 1 }.reduce(0) { $0 + counts[$1] }
            #expect(kept < fresh, "\(counts)")
        }
    }

    @Test func `a query whose range has moved reads only the end`() async throws {
        try await Self.withGroup(3) { place, group in
            let reads = Reads()
            let querier = Self.querier(place, group, reads)
            for _ in 0..<3 {
                let end = group.now / Self.minute * Self.minute
                _ = try await querier.query(
                    QueryRequest(
                        tenants: TenantSet(.anonymous),
                        text: "sum(rate(requests_total[5m]))",
                        start: end - 300 * Self.minute,
                        end: end,
                        step: Self.minute,
                        features: .standard
                    )
                )
                try await Self.scrape(group, minutes: 1)
            }
            let counts = reads.counts
            let isLess = counts.dropFirst().allSatisfy { $0 * 4 < counts[0] }
            #expect(counts.count == 3 && isLess, "\(counts)")
        }
    }

    /// Makes a random change to the samples or to where they are stored, and returns a description of the change.
    static func change(
        _ place: StoreFixture,
        _ group: IngesterGroup,
        _ random: inout SeededGenerator
    ) async throws -> String {
        switch Int.random(in: 0..<12, using: &random) {
        case 0, 1:
            let time = group.now - Int64.random(in: 1...300, using: &random) * minute - 7
            let series = Int.random(in: 0..<14, using: &random)
            try await group.write(labels("temperature", series), [(time, 33.3)])
            return "a late sample"
        case 2:
            group.advance(by: 10 * minute)
            for ingester in group.ingesters { _ = await ingester.flushDue() }
            return "a flush of what is due"
        case 3:
            _ = await group.ingesters.randomElement(using: &random)?.flushAll()
            return "a flush of everything in one ingester"
        case 4:
            let support = DeletionSupport(
                parse: { try Parser.parseSelector($0).matchers },
                storeSamples: { tenant in
                    guard group.readers().missing.isEmpty else {
                        throw TestSupportError("an ingester is away")
                    }
                    for ingester in group.ingesters { try await ingester.storeSamples(of: tenant) }
                }
            )
            _ = try await place.compactor(deletions: support).runPass()
            return "a pass of the compactor"
        case 5:
            let start = group.now - Int64.random(in: 10...300, using: &random) * minute
            _ = try await place.store.order(
                ["{zone=\"z\(Int.random(in: 0..<3, using: &random))\"}"],
                of: .anonymous,
                in: TimeRange(start: start, end: start + 9 * minute)
            )
            return "a deletion"
        case 6:
            let number = Int.random(in: 0..<group.readers().instances.count, using: &random)
            try await group.restart(number)
            return "a restart of ingester \(number)"
        case 7:
            let count = group.readers().instances.count
            group.setAway(count > 1 ? Int.random(in: 0..<count, using: &random) : nil)
            return "the loss of an ingester"
        case 8:
            group.setAway(nil)
            return "the return of all ingesters"
        default:
            try await scrape(group, minutes: .random(in: 1...9, using: &random))
            return "new samples"
        }
    }

    /// Appends samples of the next minutes, one for each 15 s.
    private static func scrape(_ group: IngesterGroup, minutes: Int64) async throws {
        let start = group.now
        group.advance(by: minutes * minute)
        let times = stride(from: start, to: group.now, by: 15_000)
        for number in 0..<12 {
            let step = Double(number + 1) / 7
            // The values are fractions, so that summing them causes rounding errors.
            let counter = times.map { (time: $0, value: Double($0 % 40_000_000) / 1000 * step) }
            try await group.write(labels("requests_total", number), counter)
            let gauge = times.map { (time: $0, value: sin(Double($0) * step) * 20) }
            try await group.write(labels("temperature", number), gauge)
        }
    }

    private static func labels(_ name: String, _ number: Int) -> Labels {
        ["__name__": name, "host": "host-\(number)", "zone": "z\(number % 3)"]
    }

    /// Runs the body with ingesters that have five hours of samples in memory.
    static func withGroup(
        _ count: Int,
        _ body: (StoreFixture, IngesterGroup) async throws -> Void
    ) async throws {
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-recent-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await StoreFixture.with { place in
            let group = try await IngesterGroup(
                count: count,
                in: folder,
                store: place.store,
                now: DayFixture.day + 8 * DayFixture.hour
            )
            defer { group.close() }
            try await scrape(group, minutes: 305)
            try await body(place, group)
        }
    }

    static func querier(
        _ place: StoreFixture,
        _ group: IngesterGroup,
        _ reads: Reads
    ) -> Querier {
        var settings = QueryingSettings()
        settings.onFinished = { reads.add($0.samples) }
        return Querier(
            settings: settings,
            directory: group,
            store: place.store,
            deletions: place.store,
            workers: InlineWorkers(),
            clock: ManualClock()
        )
    }

    private static func bits(_ result: QueryResult) -> [String] {
        guard case .matrix(let series) = result.value else { return ["\(result.value)"] }
        return series.map { "\($0.labels) \($0.timestamps) \($0.values.map(\.bitPattern))" }
    }
}

/// How many samples each query has read.
final class Reads: Sendable {
    private let state = Mutex<[Int]>([])

    var counts: [Int] { state.withLock { $0 } }

    func add(_ count: Int) { state.withLock { $0.append(count) } }
}
