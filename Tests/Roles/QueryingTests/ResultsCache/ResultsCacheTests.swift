import ClusterInterface
import MetricsModel
import Scheduling
import Synchronization
import TestSupport
import Testing

@testable import PromQL
@testable import Querying

/// When results are cached, and how they are joined.
@Suite struct ResultsCacheTests {
    private static let minute: Int64 = 60_000
    private static let start = SampleChange(range: .all, number: 1)

    @Test(
        arguments: [
            (changes: [start], mood: .well, isKept: true),
            // The second ingester is of an earlier version, which reports no changes.
            ([], .well, false),
            // The second ingester fails when it is asked for samples.
            ([start], .failing, false),
            // The second ingester reports a further change that covers all timestamps.
            ([start, SampleChange(range: .all, number: 2)], .well, false),
        ] as [(changes: [SampleChange], mood: MemoryIngester.Mood, isKept: Bool)]
    )
    func `results are kept if all ingesters say what has changed, and answer`(
        changes: [SampleChange],
        mood: MemoryIngester.Mood,
        isKept: Bool
    ) async throws {
        let series = MemoryIngester.Series(
            labels: ["__name__": "m"],
            samples: (0..<120).map { (Int64($0) * Self.minute, 1) }
        )
        var ingester = MemoryIngester(data: [.anonymous: [series]], changes: [Self.start])
        ingester.name = "a"
        var other = ingester
        (other.name, other.mood, other.changes) = ("b", mood, changes)
        let reads = Mutex<[Int]>([])
        let directory = FixedDirectory(ingesters: [ingester, other], tolerated: 1)
        let querier = Querier(directory, clock: ManualClock()) { settings in
            settings.onFinished = { query in reads.withLock { $0.append(query.samples) } }
        }
        let request = QueryRequest("m", at: 0, to: 119 * Self.minute, step: Self.minute)
        let answers = [try await querier.query(request), try await querier.query(request)]
        #expect(answers[0].text == answers[1].text)
        let counts = reads.withLock { $0 }
        #expect(counts[0] > 0 && (counts[1] == 0) == isKept, "\(counts)")
    }

    @Test func `the ends of a range that has moved are kept, too`() async throws {
        let series = MemoryIngester.Series(
            labels: ["__name__": "m"],
            samples: (0..<120).map { (Int64($0) * Self.minute, 1) }
        )
        let reads = Mutex<[Int]>([])
        let ingester = MemoryIngester(data: [.anonymous: [series]], changes: [Self.start])
        let querier = Querier(FixedDirectory(ingesters: [ingester])) { settings in
            settings.onFinished = { query in reads.withLock { $0.append(query.samples) } }
        }
        // First the end of the range moves later, then its start moves earlier. Each range is queried more than once.
        let ranges: [(Int64, Int64)] = [
            (8, 91), (8, 93), (8, 93), (8, 91), (7, 91), (7, 91), (8, 91),
        ]
        var answers: [String: String] = [:]
        for (start, end) in ranges {
            let request = QueryRequest(
                "m",
                at: start * Self.minute,
                to: end * Self.minute,
                step: Self.minute
            )
            let answer = try await querier.query(request).text
            #expect(answers["\(start) \(end)", default: answer] == answer)
            answers["\(start) \(end)"] = answer
        }
        #expect(Set(answers.values).count == 3)
        #expect(
            reads.withLock { $0.map { $0 > 0 } } == [true, true, false, false, true, false, false]
        )
    }

    @Test func `series that come and go are joined in order`() {
        var joined = JoinedResult()
        let parts: [[String: [Int64]]] = [
            ["b": [1], "c": [1]], ["a": [2], "c": [2], "d": [2]], ["b": [3], "d": [3]], [:],
            ["a": [5], "b": [5], "c": [5], "d": [5]],
        ]
        for part in parts { joined.add(Self.result(part), within: 1...5) }
        guard case .matrix(let series) = joined.finish().value else {
            Issue.record("the result is not a matrix")
            return
        }
        let found = series.map { "\($0.labels.name) \($0.timestamps)" }
        #expect(found == ["a [2, 5]", "b [1, 3, 5]", "c [1, 2, 5]", "d [2, 3, 5]"])
        #expect(joined.pointCount == 11)
    }

    @Test(
        arguments: [
            (infos: [[], [], []], areCertain: true), ([["i"], ["i"], []], true),
            ([[], ["i"], []], true), ([["i"], ["j"], []], false),
            // Only the first part has the info. That part was evaluated from step 0, before the query's first step, so
            // the info may not belong to this query.
            ([["i"], [], []], false),
        ] as [(infos: [[String]], areCertain: Bool)]
    )
    func `infos are certain if they belong to steps of the query`(
        infos: [[String]],
        areCertain: Bool
    ) {
        var joined = JoinedResult()
        for (number, texts) in infos.enumerated() {
            var part = Self.result([:])
            part.infos = texts
            part.evaluated = Int64(number)...Int64(number + 1)
            joined.add(part, within: 1...5)
        }
        #expect(joined.hasCertainInfos == areCertain)
    }

    @Test func `of infos that differ in their numbers the latest is shown`() {
        func info(_ count: Int) -> String {
            "PromQL info: fixed, from buckets 1 to 2, over \(count) samples (1:1)"
        }
        var joined = JoinedResult()
        for count in 1...3 {
            var part = Self.result([:])
            part.infos = count < 3 ? [info(count)] : []
            // The part was evaluated together with steps outside the query. That would make other infos uncertain, but
            // `hasCertainInfos` ignores infos that contain step-dependent numbers, like this one.
            part.evaluated = -5...5
            joined.add(part, within: 1...5)
        }
        #expect(joined.hasCertainInfos)
        #expect(joined.finish().infos == [info(2)])
    }

    @Test func `a cached piece is charged for the change of each ingester in its key`() {
        func charge(ingesters: Int) -> Int {
            let ledger = MemoryLedger()
            let cache = ResultsCache(size: 1 << 20, in: ledger)
            let changes = [UInt64](repeating: 1, count: ingesters)
            let key: ResultsCache.Key? = ResultsCache.Key(
                tenant: .anonymous,
                text: ByteString("m"),
                features: .standard,
                lookbackDelta: nil,
                steps: 1...5,
                step: 1,
                samples: .all,
                version: SampleVersion.Part(blocks: [], changes: changes, deletion: 0)
            )
            let piece = StepPieces.Piece(steps: 1...5, whole: 1...5)
            cache.insert(Self.result(["a": [1]]), [piece], [key])
            return ledger.size(of: .caches)
        }
        #expect(charge(ingesters: 101) - charge(ingesters: 1) == 800)
    }

    /// - Parameter times: The timestamps of each series, keyed by its metric name.
    private static func result(_ times: [String: [Int64]]) -> PartialResult {
        PartialResult(
            series: times.sorted { $0.key < $1.key }.map { name, times in
                QueryResult.ResultSeries(
                    labels: ["__name__": name],
                    timestamps: times,
                    values: times.map(Double.init)
                )
            },
            infos: [],
            steps: 1...5,
            evaluated: 1...5
        )
    }
}
