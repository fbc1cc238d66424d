import Ingestion
import MetricsModel
import TestSupport
import Testing

/// Series are counted by their ingester, if that is possible.
@Suite struct CountQueryTests {
    private static let stale = Double(bitPattern: 0x7ff0_0000_0000_0002)

    @Test(arguments: Effort.seeds(1...12 as ClosedRange<UInt64>))
    func `a count is the same as one that reads all samples`(seed: UInt64) async throws {
        let node = TestNode()
        try await node.serve { client async throws in
            var random = SeededGenerator(seed: seed)
            for round in 0..<4 as Range<Int64> {
                // Some samples repeat a time with another value, and are refused.
                _ = try await client.push(Self.series(round, &random))
                if Int.random(in: 0..<4, using: &random) == 0 {
                    _ = await node.ingester.flushAll()
                }
            }
            let selectors = [
                "m", "m{a=\"1\"}", "{a!=\"\"}", "m offset 2m", "m @ 1699999900", "(m)",
            ]
            for clause in ["", "by (a)", "by (b, a)", "by (__name__, none)", "by (a, b, __name__)"]
            {
                for selector in selectors {
                    let time = TestNode.now / 1000 - Int64.random(in: -60..<600, using: &random)
                    func ask(_ operand: String) async throws -> String {
                        let query = "count \(clause) (\(operand))"
                        let form = "time=\(time)&query=" + query.replacing("+", with: "%2B")
                        let answer = try await client.post("/api/v1/query", form)
                        #expect(answer.status == 200, "\(query): \(answer.body)")
                        return answer.body
                    }
                    // With the selector on both sides of `or`, the query reads all samples instead of letting the
                    // ingester and the block readers count the series.
                    let expected = try await ask("\(selector) or \(selector)")
                    #expect(try await ask(selector) == expected, "\(clause) \(selector) at \(time)")
                }
            }
        }
    }

    @Test func `a count inside another expression, and its statistics, are about all series`()
        async throws
    {
        let node = TestNode()
        try await node.serve { client async throws in
            let series = (0..<30).map { number in
                (
                    ["__name__": "m", "a": "\(number % 3)", "id": "\(number)"] as Labels,
                    [(TestNode.now, 1.0)]
                )
            }
            _ = try await client.push(series)
            let now = TestNode.now / 1000
            for (query, value) in [
                ("count(m)", 30), ("sum(group by (a) (m))", 3), ("max(count by (a) (m))", 10),
                ("count(m @ \(now))", 30), ("max_over_time(count(m @ \(now))[1m:1m])", 30),
            ] {
                let answer = try await client.post("/api/v1/query", "time=\(now)&query=\(query)")
                #expect(answer.body.contains(",\"\(value)\"]"), "\(query): \(answer.body)")
            }
            let answer = try await client.post(
                "/api/v1/query",
                "time=\(now)&stats=1&query=count(m)"
            )
            #expect(answer.body.contains("\"totalQueryableSamples\":30"), "\(answer.body)")
        }
    }

    /// Returns series with a few samples each, some of them staleness markers, up to a minute after the current time.
    private static func series(
        _ round: Int64,
        _ random: inout SeededGenerator
    ) -> [(Labels, [(Int64, Double)])] {
        (0..<20).map { number in
            var labels = [("__name__", number % 5 == 0 ? "other" : "m"), ("id", "\(number)")]
            if number % 3 > 0 { labels.append(("a", "\(number % 3)")) }
            if number % 4 > 0 { labels.append(("b", "\(number % 4)")) }
            let latest = TestNode.now - (3 - round) * 120_000 + 60_000
            let times = Set(
                (0..<3).map { _ in latest - .random(in: 0..<240, using: &random) * 1000 }
            )
            return (
                Labels(labels),
                times.sorted().map { ($0, Int.random(in: 0..<5, using: &random) == 0 ? stale : 1) }
            )
        }
    }
}
