import ClusterInterface
import MetricsModel
import PromQL
import QueryFuzzing
import Synchronization
import TestSupport
import Testing

@testable import Querying

/// Compares queries that several queriers compute together with the same queries on a single querier.
@Suite(.timeLimit(.minutes(3))) struct SharedQueryTests {
    private static let day: Int64 = 86_400_000

    /// Counts the parts that a querier gets, and may fail or hang.
    private final class Peer: QuerierClient {
        let querier: Querier
        let mood: MemoryIngester.Mood
        let parts = Mutex<[[UInt8]]>([])
        let results = Mutex<[[UInt8]]>([])
        let isHanging = Atomic(false)

        init(_ querier: Querier, _ mood: MemoryIngester.Mood) {
            self.querier = querier
            self.mood = mood
        }

        var unreachableCause: String? { nil }

        func compute(_ part: [UInt8], for tenant: TenantID) async throws -> [UInt8] {
            parts.withLock { $0.append(part) }
            if mood == .failing { throw StoreError.unavailable("it is broken") }
            if mood == .hanging {
                isHanging.store(true, ordering: .relaxed)
                defer { isHanging.store(false, ordering: .relaxed) }
                try await hangUntilCancelled()
            }
            let result = try await querier.partTaker.compute(part, for: tenant)
            results.withLock { $0.append(result) }
            return result
        }
    }

    private struct Team {
        let alone: Querier
        let first: Querier
        let peers: [Peer]
        /// The clock of the first querier; a peer is late only if the test advances it.
        let clock = ManualClock()

        /// - Parameter moods: How each of the other queriers responds.
        init(
            _ store: MemoryStore,
            _ moods: [MemoryIngester.Mood] = [.well, .well, .well],
            ingesters: [MemoryIngester] = [],
            largeSize: Int = 1,
            change: (inout QueryingSettings) -> Void = { _ in }
        ) {
            let directory = FixedDirectory(ingesters: ingesters)
            alone = Querier(directory, store, change: change)
            peers = moods.map { Peer(Querier(directory, store, change: change), $0) }
            let known = QuerierPeers(clock: ManualClock())
            known.replace(
                peers.enumerated().map { .init(name: "\(2 * $0)", client: $1) },
                beside: "1"
            )
            first = Querier(directory, store, clock: clock) {
                change(&$0)
                $0.peers = known
                $0.largeQuerySize = largeSize
            }
        }

        var partCounts: [Int] { peers.map { $0.parts.withLock(\.count) } }

        /// Expects a query to have the same outcome on the team of queriers as on a single querier.
        func compare(_ request: QueryRequest) async {
            let (expected, found) = (
                await Self.outcome(alone, request), await Self.outcome(first, request)
            )
            #expect(
                found == expected,
                "\(request.text) from \(request.start) to \(request.end), step \(request.step)"
            )
        }

        private static func outcome(_ querier: Querier, _ request: QueryRequest) async -> String {
            var request = request
            request.usesKeptResults = false
            do {
                let result = try await querier.query(request)
                // `samplesRead` is compared only as zero or non-zero. It includes samples between windows, and their
                // number depends on which series a thread has read before.
                let counts = [
                    min(result.statistics.samplesRead, 1), result.statistics.totalQueryableSamples,
                ]
                return
                    "\(result.text) \(histograms(result)) \(result.warnings) \(result.infos) \(counts)"
            } catch {
                return "\(error)"
            }
        }

        private static func histograms(_ result: QueryResult) -> [[UInt8]] {
            switch result.value {
            case .matrix(let series): series.map { $0.encoded() }
            case .vector(let elements):
                elements.compactMap {
                    if case .histogram(let one) = $0.value { one.encoded() } else { nil }
                }
            case .scalar, .string: []
            }
        }
    }

    /// Stores counters with a sample every 20 minutes, whose floating-point sum depends on the order of addition.
    private static func counters(
        days: Int64 = 1,
        _ store: MemoryStore = MemoryStore()
    ) throws -> MemoryStore {
        var random = SeededGenerator(seed: 1)
        let times = Array(stride(from: 0, to: days * day, by: 1_200_000))
        let series = (0..<100).map { number -> (labels: Labels, samples: SampleColumns) in
            let speed = Double.random(in: 0...1, using: &random) * [1, 1e9, 1e-9][number % 3]
            return (
                ["__name__": "load", "group": "\(number % 3)", "number": "\(number)"],
                SampleColumns(timestamps: times, values: times.map { Double($0) * speed })
            )
        }
        try store.add(number: 1, series)
        return store
    }

    private static let sum = QueryRequest(
        "sum by (group) (rate(load[1h]))",
        at: 0,
        to: day / 4,
        step: 600_000
    )

    @Test func `a querier that has another retention refuses its part`() async throws {
        let store = MemoryStore()
        let samples = SampleColumns(timestamps: [0], values: [1])
        try store.add(number: 1, (0..<50).map { (["__name__": "load", "pod": "\($0)"], samples) })
        let matchers = [LabelMatcher(name: "__name__", equals: "load")]
        let rule = RetentionRule(selector: "load", matchers: matchers, period: Self.day)
        let policy = RetentionPolicy(rules: [rule], period: 0)
        var made = 0
        let team = Team(store, [.well]) { settings in
            made += 1
            // Only the peer, which is created second, still applies a retention rule that has been removed.
            guard made == 2 else { return }
            settings.retention = Retention(policy: { _ in policy }, now: { 9 * Self.day })
        }
        await team.compare(QueryRequest("sum(load)", at: 0, to: 60_000, step: 60_000))
        #expect(team.partCounts[0] > 0 && team.peers[0].results.withLock(\.isEmpty))
    }

    @Test func `random queries have the same bits however they are divided`() async throws {
        let settings = FuzzSettings.current(seed: 9)
        var random = SeededGenerator(seed: settings.seed)
        var drawing = DataSetGenerator(random: SeededGenerator(seed: random.next()))
        let series = drawing.dataSet().series
        let store = MemoryStore()
        try store.add(
            number: 1,
            series.enumerated().filter { $0.offset % 3 > 0 }.map { ($1.labels, $1.samples) }
        )
        let recent = series.enumerated().filter { $0.offset % 3 < 2 }.map { _, one in
            MemoryIngester.Series(
                labels: one.labels,
                samples: Array(zip(one.samples.timestamps, one.samples.values))
            )
        }
        let teams = [1, 3, 20].map {
            Team(
                store,
                Array(repeating: .well, count: $0),
                ingesters: [MemoryIngester(data: [.anonymous: recent])]
            )
        }
        var generator = ExpressionGenerator(
            .everything,
            random: SeededGenerator(seed: random.next())
        )
        for number in 0..<Effort.quick(120, thorough: 400) {
            let isInstant = number % 2 == 0
            // Replaces subquery steps that are given in milliseconds with 17 s. Otherwise a subquery could have
            // millions of steps, and might time out on a busy machine.
            var text = generator.query(isInstant: isInstant).text
                .replacing(/:[0-9]+ms\]/, with: ":17s]")
            let operation = ["sum", "avg", "min", "max", "count", "stddev", "group"].randomElement(
                using: &random
            )
            if number % 5 > 1 { text = "\(operation ?? "") without (instance) (\(text))" }
            let start = Int64.random(in: 900_000...1_800_000, using: &random)
            var request = QueryRequest(
                text,
                at: start,
                to: isInstant ? nil : start + 600_000,
                step: isInstant ? 0 : 70_000
            )
            request.features.language = .all
            if number % 7 == 0 { request.features.evaluation = .delayedNameRemoval }
            await teams[number % 3].compare(request)
        }
        #expect(teams.map { $0.partCounts.max() ?? 0 }.allSatisfy { $0 > 5 })
    }

    @Test(arguments: [
        "sum by (group) (rate(load[1h]))", "avg(load) / stddev(-load * 2)",
        "topk(2, sum by (group) (load))",
        "max_over_time(sum(rate(load[1h]))[2h:7m])",
        "sum(rate(load[1h])) + on () group_right load{number=\"1\"}",
        "sum(rate(load[1h])) + on () count(rate(load{group=\"0\"}[1h]) > on (number) load{group!=\"1\"})",
        "count({__name__=~\".+\"})",
    ])
    func `each querier gets one part of an aggregation, and delivers it`(text: String) async throws
    {
        let team = Team(try Self.counters())
        await team.compare(QueryRequest(text, at: 0, to: Self.day / 4, step: 600_000))
        #expect(team.peers.map { $0.results.withLock(\.count) } == [1, 1, 1])
    }

    @Test(arguments: [
        "sum(rate(h[5m]))", "avg by (group) (h)", "count(h)", "max(h)",
        "sum({__name__=~\"h|odd\"})",
    ])
    func `native histograms are divided, too`(text: String) async throws {
        let store = MemoryStore()
        let series = (0..<60).map { number -> (labels: Labels, samples: SampleColumns) in
            var samples = SampleColumns()
            for step in 1...5 {
                let count = Double(step) * (0.1 + Double(number))
                var histogram = Histogram(
                    schema: Int8(number % 3),
                    count: count,
                    sum: count / 3,
                    positive: .init(indexes: [Int32(number % 7)], counts: [count])
                )
                if number == 0 {
                    histogram = Histogram(schema: Histogram.customSchema, customBounds: [1])
                }
                samples.histograms.timestamps.append(Int64(step) * 60_000)
                samples.histograms.values.append(histogram)
            }
            return (
                [
                    "__name__": number == 0 ? "odd" : "h", "group": "\(number % 2)",
                    "number": "\(number)",
                ], samples
            )
        }
        try store.add(number: 1, series)
        let team = Team(store)
        await team.compare(QueryRequest(text, at: 60_000, to: 300_000, step: 60_000))
        #expect(team.partCounts == [1, 1, 1])
    }

    @Test func `the days of a long query are spread evenly`() async throws {
        let team = Team(try Self.counters(days: 8))
        await team.compare(
            QueryRequest("rate(load[1h])", at: 3_600_000, to: 8 * Self.day, step: 3_600_000)
        )
        #expect(team.partCounts == [2, 2, 2])
    }

    @Test func `small queries stay where they are`() async throws {
        let team = Team(try Self.counters(days: 8), largeSize: 20_000)
        for end in [Self.day / 4, 8 * Self.day] {
            await team.compare(
                QueryRequest("sum(rate(load{number=\"1\"}[1h]))", at: 0, to: end, step: 3_600_000)
            )
        }
        #expect(team.partCounts == [0, 0, 0])
        await team.compare(QueryRequest("sum(rate(load[8d]))", at: 8 * Self.day))
        #expect(team.partCounts == [1, 1, 1])
    }

    @Test(arguments: [MemoryIngester.Mood.failing, .hanging])
    func `a querier that fails or hangs costs no answer, and is then left out`(
        mood: MemoryIngester.Mood
    ) async throws {
        // The test also advances the clock while the first querier computes. The timeout is long so that the query does
        // not time out because of that.
        let team = Team(try Self.counters(), [.well, mood]) { $0.timeout = 365 * Self.day }
        let first = Task { await team.compare(Self.sum) }
        if mood == .hanging {
            try await eventually { team.peers[0].results.withLock { !$0.isEmpty } }
            try await eventually {
                team.clock.advance(by: .seconds(1))
                return team.first.activeQueries.isEmpty
            }
        }
        _ = await first.value
        await team.compare(Self.sum)
        #expect(team.partCounts[1] == 1)
        #expect(team.first.settings.peers?.team(for: .known("other")).count == 3)
    }

    @Test func `the selectors of a token hold on other queriers`() async throws {
        let team = Team(try Self.counters(days: 8))
        let tenants = try TenantSet(
            [.anonymous],
            visible: [LabelMatcher(name: "group", operation: .matches, value: "1|2")]
        )
        for end in [Self.day / 4, 8 * Self.day] {
            let request = QueryRequest("count(load)", tenants, at: 0, to: end, step: 3_600_000)
            guard case .matrix(let series) = try await team.first.query(request).value else {
                return
            }
            #expect(Set(series.flatMap(\.values).dropLast()) == [66])
        }
        #expect(team.partCounts.allSatisfy { $0 >= 3 })
    }

    @Test func `limits count what all queriers read`() async throws {
        let changes: [(inout TenantLimits) -> Void] = [
            { $0.maxFetchedSeriesPerQuery = 99 }, { $0.maxSamplesPerQuery = 50_000 },
        ]
        for (change, name) in zip(
            changes,
            ["max_fetched_series_per_query", "max_samples_per_query"]
        ) {
            var limits = TenantLimits()
            change(&limits)
            let team = Team(try Self.counters(days: 8)) {
                $0.limits = LimitsTable(defaults: limits)
            }
            for request in [
                QueryRequest("sum(rate(load[8d]))", at: 8 * Self.day),
                QueryRequest("sum(rate(load[1h]))", at: 0, to: 8 * Self.day, step: 3_600_000),
            ] {
                let error = await #expect(throws: QueryError.self) {
                    try await team.first.query(request)
                }
                #expect(error?.description.contains(name) == true)
            }
        }
    }

    @Test func `cancelling a query cancels its parts`() async throws {
        let team = Team(try Self.counters(), [.hanging])
        let query = Task { try await team.first.query(Self.sum) }
        try await eventually { team.partCounts == [1] }
        query.cancel()
        _ = await query.result
        let isHanging = team.peers[0].isHanging.load(ordering: .relaxed)
        #expect(!isHanging && team.first.activeQueries.isEmpty)
    }

    @Test func `damaged parts and results are refused or read, and never trap`() async throws {
        let team = Team(try Self.counters(days: 8), [.well])
        await team.compare(Self.sum)
        await team.compare(
            QueryRequest("load{number=\"1\"}", at: 0, to: 8 * Self.day, step: Self.day / 4)
        )
        var random = SeededGenerator(seed: 3)
        let (parts, results) = (
            team.peers[0].parts.withLock { $0 }, team.peers[0].results.withLock { $0 }
        )
        #expect(results.count > 2)
        for bytes in parts + results {
            for _ in 0..<Effort.quick(20, thorough: 200) {
                var changed = bytes
                changed[Int.random(in: bytes.indices, using: &random)] = .random(
                    in: 0...255,
                    using: &random
                )
                _ = (try? QueryPart(decoding: changed), try? PartResult(decoding: changed))
                let short = Array(bytes.prefix(.random(in: bytes.indices, using: &random)))
                #expect(
                    (try? QueryPart(decoding: short)) == nil
                        && (try? PartResult(decoding: short)) == nil
                )
            }
        }
    }
}
