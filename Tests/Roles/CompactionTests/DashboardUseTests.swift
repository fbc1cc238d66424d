import ClusterInterface
import Ingestion
import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying

/// The results cache changes no answer, whatever people do with a dashboard.
@Suite struct DashboardUseTests {
    private static let minute: Int64 = 60_000
    private static let hour = 60 * minute
    /// Two names that look the same.
    private static let folders = ["caf\u{E9}", "cafe\u{301}"]

    /// What one person looks at.
    private struct View {
        var query: String
        var length = hour
        var step: Int64 = 30_000
        /// Nil if the range ends now.
        var end: Int64?
        /// The selector of the person's token.
        var visible: [LabelMatcher] = []
        var lookbackDelta: Int64?

        /// The query of this view, with a start and an end that are multiples of the step, as Grafana sends them.
        func request(now: Int64) throws -> QueryRequest {
            let end = end ?? now
            return QueryRequest(
                tenants: try TenantSet([.anonymous], visible: visible),
                text: query,
                start: (end - length) / step * step,
                end: end / step * step,
                step: step,
                lookbackDelta: lookbackDelta,
                features: .standard
            )
        }
    }

    @Test(arguments: [[1, 3], [3, 1]] as [[Int64]])
    func `zooming at the same step gives every step once`(hours: [Int64]) async throws {
        try await RecentResultTests.withGroup(1) { place, group in
            // Restart the ingester, so that all cached time ranges have the same `SampleVersion`. The results cache
            // then cannot use the version to tell a short range from a long one.
            try await group.restart(0)
            let querier = RecentResultTests.querier(place, group, Reads())
            let end = (group.now - Self.hour) / (15 * Self.minute) * (15 * Self.minute)
            for length in hours.map({ $0 * Self.hour }) {
                let view = View(query: "sum(temperature)", length: length, step: 15_000, end: end)
                let answer = try await querier.query(view.request(now: group.now))
                let steps = Array(stride(from: end - length, through: end, by: 15_000))
                let found = Self.series(answer).flatMap(\.timestamps)
                let isRight = found == steps
                #expect(isRight, "\(found.count) of \(steps.count) steps")
            }
        }
    }

    @Test func `queries that only look the same have their own results`() async throws {
        try await RecentResultTests.withGroup(1) { place, group in
            try await Self.writeFolders(group)
            try await group.restart(0)
            let querier = RecentResultTests.querier(place, group, Reads())
            for (number, folder) in Self.folders.enumerated() {
                let view = View(query: "sum(files{folder=\"\(folder)\"})")
                let answer = try await querier.query(view.request(now: group.now))
                #expect(Set(Self.series(answer).flatMap(\.values)) == [Double(number + 1)])
            }
        }
    }

    /// `ENGRAM_FUZZ_SEED` gives another run.
    @Test(arguments: [1, 3])
    func `every answer equals the computed one, while views and samples change`(
        ingesterCount: Int
    ) async throws {
        let seed = FuzzSettings.current(seed: UInt64(ingesterCount)).seed
        var random = SeededGenerator(seed: seed)
        try await RecentResultTests.withGroup(ingesterCount) { place, group in
            try await Self.writeFolders(group)
            for number in 0..<ingesterCount { try await group.restart(number) }
            let reads = Reads()
            let querier = RecentResultTests.querier(place, group, reads)
            var views = Self.queries.shuffled(using: &random).prefix(2).map { View(query: $0) }
            var history: [String] = []
            for action in 0..<Self.actionCount {
                // Nothing is cached while an ingester is away.
                if action % 8 == 0 { group.setAway(nil) }
                if Int.random(in: 0..<3, using: &random) == 0 {
                    history.append(try await RecentResultTests.change(place, group, &random))
                }
                let number = Int.random(in: views.indices, using: &random)
                history.append(try Self.act(on: &views[number], now: group.now, &random))
                var request = try views[number].request(now: group.now)
                let cached = try await querier.query(request)
                request.usesKeptResults = false
                let isSame = Self.bytes(cached) == Self.bytes(try await querier.query(request))
                try #require(isSame, "seed \(seed): \(views[number]) after \(history.suffix(8))")
            }
            let counts = reads.counts
            let hits = stride(from: 0, to: counts.count, by: 2).count {
                counts[$0] < counts[$0 + 1]
            }
            #expect(hits >= Self.actionCount / 10, "the cache was hardly used")
        }
    }

    private static let actionCount = 100

    private static let queries =
        [
            "sum by (zone) (rate(requests_total{zone!=\"z2\"}[5m]))", "temperature{zone=\"z0\"}",
            "topk(2, temperature > 10)",
            "count_over_time(temperature{zone=\"z1\"}[30m] offset 20m)",
            // The result has an info annotation, because the metric's name does not look like that of a counter.
            "sum(rate(temperature[5m]))", "max_over_time(sum(temperature)[20m:2m])",
            "sum(temperature) - sum(temperature @ end())", "absent(temperature{host=\"host-13\"})",
            // Has a warning.
            "quantile(2, temperature)",
        ] + folders.map { "sum(files{folder=\"\($0)\"})" }

    /// Changes the view as a person would, and returns a description of the change.
    private static func act(
        on view: inout View,
        now: Int64,
        _ random: inout SeededGenerator
    ) throws -> String {
        func pick<Choice>(_ choices: [Choice]) -> Choice {
            choices[Int.random(in: choices.indices, using: &random)]
        }
        view.visible = []
        switch Int.random(in: 0..<16, using: &random) {
        case 0..<4:
            // The results cache splits ranges of these lengths into pieces of 5, 15, 30 or 60 minutes.
            view.length = pick([1, 2, 3, 6, 7, 13]) * hour
            return "a zoom"
        case 4..<7:
            let end = (view.end ?? now) + pick([-45, -30, -7, 4, 30, 60]) * minute
            view.end = (now - 3 * hour..<now).contains(end) ? end : nil
            return "a pan"
        case 7:
            view.step = pick([15_000, 30_000, 60_000, 70_000, 300_000])
            return "another step"
        case 8, 9:
            let selector = pick(["{zone=\"z0\"}", "{zone!=\"z0\"}"])
            view.visible = try Parser.parseSelector(selector).matchers
            return "a request with another token"
        case 10:
            view.query = pick(queries)
            return "another query"
        case 11:
            view.lookbackDelta = pick([nil, 10_000, 20 * minute])
            return "another lookback"
        default: return "a refresh"
        }
    }

    /// Writes two series with the values 1 and 2 for the last two hours.
    private static func writeFolders(_ group: IngesterGroup) async throws {
        let times = stride(from: group.now - 2 * hour, to: group.now, by: 60_000)
        for (number, folder) in folders.enumerated() {
            let samples = times.map { (time: $0, value: Double(number + 1)) }
            try await group.write(["__name__": "files", "folder": folder], samples)
        }
    }

    private static func series(_ result: QueryResult) -> [QueryResult.ResultSeries] {
        guard case .matrix(let series) = result.value else { return [] }
        return series
    }

    /// Everything that a client sees of an answer.
    private static func bytes(_ result: QueryResult) -> [[UInt8]] {
        let points = series(result).flatMap { one in
            [
                one.labels.key, one.timestamps.withUnsafeBytes(Array.init),
                one.values.withUnsafeBytes(Array.init),
            ]
        }
        return points + (result.warnings + [""] + result.infos).map { Array($0.utf8) }
    }
}
