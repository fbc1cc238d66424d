import ClusterInterface
import MetricsModel
import Scheduling
import Synchronization
import TestSupport
import Testing

@testable import Ingestion

@Suite(.timeLimit(.minutes(2))) struct HeadReadTests {
    private static func fixture(_ series: [Labels]) async throws -> Fixture {
        let fixture = Fixture()
        let rows = series.map { WriteBatch.Row(labels: $0, samples: [(Fixture.start, 1)]) }
        _ = try await fixture.ingester.write(WriteBatch(.anonymous, rows))
        return fixture
    }

    @Test(arguments: 0..<6 as Range<UInt64>)
    func `costly matchers and limits select what a test of every series does`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let all: [Labels] = (0..<600).map { number in
            let value = number.isMultiple(of: 7) ? "" : "\(Int.random(in: 0...400, using: &random))"
            return Labels([("__name__", "m\(number % 5)"), ("n", "\(number)"), ("v", value)])
        }
        let ingester = try await Self.fixture(all).ingester
        for _ in 0..<12 {
            let pattern = ["1[0-9]", "[0-9]?", "[^3]*", "\\d+7"][
                Int.random(in: 0...3, using: &random)
            ]
            var matchers = try [["v", "n", "absent"], ["v"]].map {
                try LabelMatcher(
                    name: $0[Int.random(in: $0.indices, using: &random)],
                    operation: Bool.random(using: &random) ? .matches : .notMatches,
                    value: pattern
                )
            }
            if Bool.random(using: &random) {
                matchers[1] = LabelMatcher(name: "__name__", equals: "m1")
            }
            var request = SelectRequest(tenant: .anonymous, matchers: matchers, range: .all)
            let expected = all.filter(matchers.allMatch).sorted()
            #expect(try await ingester.series(request) == expected)
            #expect(try await ingester.select(request).map(\.labels).sorted() == expected)
            request.limit = 3
            #expect(try await ingester.series(request) == Array(expected.prefix(3)))
        }
    }

    @Test(arguments: 0..<4 as Range<UInt64>)
    func `many matchers select what a test of every series does`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let all: [Labels] = (0..<300).map {
            Labels([("__name__", "m"), ("n", "\($0)"), ("v", $0 % 9 == 0 ? "" : "\($0 % 50)")])
        }
        let ingester = try await Self.fixture(all).ingester
        for namedCount in [0, 5, 25] {
            let named = try (0..<namedCount).map { _ in
                let omitted = Int.random(in: 0..<50, using: &random)
                let values = (0..<50).filter { $0 != omitted }.map { "\($0)" }
                return try LabelMatcher(
                    name: "v",
                    operation: .matches,
                    value: values.joined(separator: "|")
                )
            }
            let excluded = try (0..<25).map { _ in
                let value = "\(Int.random(in: 0..<300, using: &random))"
                return try LabelMatcher(name: "n", operation: .notEqual, value: value)
            }
            let last = try LabelMatcher(name: "v", operation: .matches, value: "1.*")
            let matchers = named + excluded + [last]
            let request = SelectRequest(tenant: .anonymous, matchers: matchers, range: .all)
            let expected = all.filter(matchers.allMatch).sorted()
            #expect(try await ingester.series(request) == expected && !expected.isEmpty)
        }
    }

    @Test func `the values that pass costly matchers are charged`() async throws {
        let ingester = try await Self.fixture((0..<1000).map { ["__name__": "m", "n": "\($0)"] })
            .ingester
        let matchers = try ["[0-9]+", "\\d+", "[a-z]"].map {
            try LabelMatcher(name: "n", operation: .matches, value: $0)
        }
        let charged = Mutex(0)
        let found = try await AnswerMemory.charging { size in
            charged.withLock { $0 += size }
        } _: {
            try await ingester.series(
                SelectRequest(tenant: .anonymous, matchers: matchers, range: .all)
            )
        }
        #expect(found.isEmpty && charged.withLock { $0 } >= 2 * 1000 * 16)
    }

    @Test func `large series are read a few at a time, and a very large one is charged first`()
        async throws
    {
        let ingester = Fixture().ingester
        var random = SeededGenerator(seed: 1)
        let counts = [200_000] + [Int](repeating: 20_000, count: 20)
        for (number, count) in counts.enumerated() {
            let samples = (0..<Int64(count)).map {
                (Fixture.start + $0, Double.random(in: 0...1, using: &random))
            }
            let row = WriteBatch.Row(labels: Fixture.labels(number), samples: samples)
            _ = try await ingester.write(WriteBatch(.anonymous, [row]))
        }
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: .all)
        let pages = try #require(try await ingester.pages(request))
        #expect(pages.floatCount == 600_000 && pages.pages.allSatisfy { $0.size < 3 << 20 })
        let streamed = Mutex<[Fingerprint]>([])
        try await ingester.streamSeries(request) { piece in
            streamed.withLock { $0 += piece.fingerprints }
        }
        #expect(streamed.withLock { $0 == $0.sorted() && Set($0).count == counts.count })

        ingester.ledger.setLimit(2 << 20, for: .queries)
        let error = await #expect(throws: IngesterError.self) { try await ingester.pages(request) }
        #expect(String(describing: error).contains("ask for a shorter range"))
        #expect(ingester.ledger.size(of: .queries) == 0)
    }

    @Test func `no kind of read tests a value while the head is locked`() async throws {
        let ingester = try await Self.fixture((0..<3).map(Fixture.labels)).ingester
        let head = try #require(ingester.heads.existing(.anonymous))
        let count = Atomic(0)
        // The closure takes the head's lock, so a read that tested a value while holding that lock would deadlock.
        let matcher = try LabelMatcher(name: "__name__", operation: .matches, value: "[a-z_]+")
            .interruptible {
                head.state.withLock { _ in count.add(1, ordering: .relaxed).newValue < 0 }
            }
        let request = SelectRequest(tenant: .anonymous, matchers: [matcher], range: .all)
        #expect(try await ingester.series(request).count == 3)
        #expect(try await ingester.labelNames(request).contains("__name__"))
        #expect(try await ingester.pages(request)?.floatCount == 3)
        #expect(try await ingester.countedSeries(request).first?.columns.seriesCount == 3)
        #expect(try await ingester.groupCounts(request, by: [])?.first?.count == 3)
        _ = try await ingester.read(ReplicaRead(request, .samples(.all))) { _ in }
        try await ingester.streamSeries(request) { _ in }
        #expect(count.load(ordering: .relaxed) >= 7)
    }
}
