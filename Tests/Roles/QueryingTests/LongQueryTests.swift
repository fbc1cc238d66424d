import ClusterInterface
import MetricsModel
import PromQL
import Scheduling
import TestSupport
import Testing

@testable import Querying

/// Range queries with long steps or windows over months.
@Suite(.timeLimit(.minutes(3))) struct LongQueryTests {
    private static let hour: Int64 = 3_600_000
    private static let day = 24 * hour

    private let calls = CallList()
    private let store: MemoryStore

    /// Pods are replaced daily; from the day 140 on there are twenty times as many.
    init() throws {
        store = MemoryStore(calls: calls)
        var random = SeededGenerator(seed: 1)
        for day in 0..<Int64(156) {
            let series = (0..<(day < 140 ? 2 : 40)).map { number in
                MemoryIngester.Series(
                    labels: ["__name__": "m_total", "pod": "\(day)-\(number)"],
                    samples: (0..<24).map {
                        (
                            day * Self.day + $0 * Self.hour + 5,
                            Double.random(in: 0...1, using: &random)
                        )
                    }
                )
            }
            try store.add(.anonymous, number: UInt64(day), series)
        }
    }

    @Test(
        arguments: [
            ("sum(rate(m_total[6h15s]))", 6), ("sum_over_time(m_total[1d])", 24),
            ("sum(m_total offset 55m)", 48),
            ("sum(increase(m_total[7d]))", 24), ("sum(m_total offset 55m) + sum(m_total @ 10)", 6),
        ] as [(String, Int64)]
    )
    func `pieces have the result of one evaluation`(text: String, hours: Int64) async throws {
        var request = QueryRequest(
            text,
            at: 7 * Self.hour,
            to: 140 * Self.day,
            step: hours * Self.hour
        )
        let found = try await querier().query(request).text
        request.countsSteps = true
        #expect(!found.isEmpty)
        #expect(try await querier().query(request).text == found)
    }

    @Test(arguments: ["sum(rate(m_total[6h15s]))", "sum(increase(m_total[5d]))"])
    func `memory does not grow with the range`(text: String) async throws {
        // Memory is charged to the ledger in steps of about a thousandth of the limit, so a low limit makes the
        // measured peaks precise.
        let short = querier { $0.maximumMemory = 1 << 20 }
        let long = querier { $0.maximumMemory = 1 << 20 }
        _ = try await short.query(QueryRequest(text, at: 0, to: 45 * Self.day, step: 6 * Self.hour))
        _ = try await long.query(QueryRequest(text, at: 0, to: 135 * Self.day, step: 6 * Self.hour))
        #expect(long.gate.ledger.peak(of: .queries) < short.gate.ledger.peak(of: .queries) * 5 / 4)
    }

    @Test func `small days are read together`() async throws {
        let request = QueryRequest(
            "sum(rate(m_total[90m]))",
            at: Self.hour,
            to: 30 * Self.day,
            step: Self.hour
        )
        _ = try await querier().query(request)
        // The query first reads the directories and labels of one day, which takes two reads. Each of the two 16-day
        // parts then takes three reads: directories, labels and samples.
        #expect(calls.all.count { $0 == "read" } <= 8)
    }

    @Test func `days that are too large together are evaluated one by one`() async throws {
        let text = "sum(rate(m_total[90m]))"
        let (one, request) = (
            querier(), QueryRequest(text, at: 97 * Self.day, to: 156 * Self.day, step: Self.hour)
        )
        _ = try await one.query(
            QueryRequest(text, at: 150 * Self.day, to: 153 * Self.day, step: Self.hour)
        )
        let limited = querier { $0.maximumQueryMemory = 2 * one.gate.ledger.peak(of: .queries) }
        let roomy = querier()
        #expect(try await limited.query(request).text == roomy.query(request).text)
        #expect(roomy.gate.ledger.peak(of: .queries) > 2 * one.gate.ledger.peak(of: .queries))
    }

    private func querier(change: (inout QueryingSettings) -> Void = { _ in }) -> Querier {
        Querier(FixedDirectory(ingesters: [MemoryIngester()]), store, change: change)
    }
}
