import ClusterInterface
import MetricsModel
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

    @Test func `no kind of read tests a value while the head is locked`() async throws {
        let ingester = try await Self.fixture((0..<3).map(Fixture.labels)).ingester
        let head = try #require(ingester.heads.existing(.anonymous))
        let count = Atomic(0)
        // This would wait for ever if its own thread held the lock.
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
