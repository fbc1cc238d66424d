import BlockFormat
import ClusterInterface
import Foundation
import MetricsModel
import PromQL
import Scheduling
import TestSupport
import Testing

@testable import Querying

/// Range queries over the blocks of many days.
@Suite(.timeLimit(.minutes(3))) struct DayQueryTests {
    private static let hour: Int64 = 3_600_000
    private static let day = 24 * hour
    private static let dayCount: Int64 = 12

    private let store = MemoryStore()

    /// Stores days of eight series, which form four pairs with equal timestamps.
    ///
    /// Two pairs have regular intervals, and two have jitter. One pair of each kind begins at midnight, and the other 2
    /// ms later.
    init() throws {
        var random = SeededGenerator(seed: 1)
        for day in 0..<Self.dayCount {
            let series = (0..<8).map { (number: Int64) in
                var value = 0.0
                let samples = (0..<288).map { (index: Int64) -> (Int64, Double) in
                    let jitter = number & 4 == 0 ? 0 : index * index % 7
                    value += Double(Int.random(in: 0..<1 << 20, using: &random))
                    return (day * Self.day + index * 300_000 + (number & 2) + jitter, value)
                }
                return MemoryIngester.Series(
                    labels: ["__name__": "m_total", "n": "\(number)"],
                    samples: samples
                )
            }
            try store.add(.anonymous, number: UInt64(day), series)
        }
    }

    @Test(
        arguments: ["m_total", "rate(m_total[20m])", "sum(count_over_time(m_total[90m]))"],
        [1, 2, 8]
    )
    func `days have the result of one evaluation`(text: String, cores: Int) async throws {
        var whole = request(text)
        whole.countsSteps = true
        let querier = querier(cores: cores)
        let expected = try await querier.query(whole).text
        #expect(!expected.isEmpty)
        #expect(try await querier.query(request(text)).text == expected)
    }

    @Test func `windows with gaps have the results of instant queries`() async throws {
        let (querier, text) = (querier(cores: 2), "sum(rate(m_total[20m]))")
        guard case .matrix(let series) = try await querier.query(request(text, days: 2)).value
        else {
            Issue.record("no matrix")
            return
        }
        #expect(series[0].values.count == 48)
        for (time, value) in zip(series[0].timestamps, series[0].values) {
            let instant = try await querier.query(QueryRequest(text, at: time))
            #expect(instant.text == "{} \(time) \(value.bitPattern)")
        }
    }

    @Test func `a traced query is divided like any other, and its trace has all days`() async throws
    {
        var traced = request("sum(m_total)")
        traced.isTraced = true
        let result = try await querier(cores: 1).query(traced)
        let plain = try await querier(cores: 1).query(request("sum(m_total)"))
        let trace = try #require(result.trace)
        #expect(result.text == plain.text)
        #expect(trace.execution.evaluationCount == Int(Self.dayCount))
        #expect(trace.fetches.map(\.seriesCount) == [8])
        #expect(trace.fetches.map(\.samplesRead) == [plain.statistics.samplesRead])
    }

    @Test(arguments: ["avg(m_total)", "sum(rate(m_total[5m]))", "m_total", "vector(1)"])
    func `the steps of a subquery are charged before they are allocated`(inner: String) async throws
    {
        var settings = QueryingSettings()
        settings.maximumQueryMemory = 32 << 20
        let querier = querier(cores: 1, settings)
        let error = await #expect(throws: (any Error).self) {
            try await querier.query(
                QueryRequest("max_over_time(\(inner)[1y:1s])", at: 12 * Self.day)
            )
        }
        #expect(error.map { "\($0)" }?.contains("querier.maxQueryMemory") == true)
        #expect(querier.gate.ledger.peak(of: .queries) <= 33 << 20)
    }

    @Test func `days that are done do not count as memory of the query`() async throws {
        let (short, long) = (querier(cores: 1), querier(cores: 1))
        _ = try await short.query(request("sum(m_total)", days: 2))
        _ = try await long.query(request("sum(m_total)"))
        #expect(long.gate.ledger.peak(of: .queries) < 3 * short.gate.ledger.peak(of: .queries))
    }

    @Test func `a day that cannot be read fails the query`() async throws {
        store.damage(byte: 3000)
        let querier = querier(cores: 4)
        await #expect(throws: QueryError.self) { _ = try await querier.query(request("m_total")) }
        try await eventually { querier.chargedSize == 0 }
    }

    @Test func `of the next day, only series with a sample at midnight are read`() async throws {
        let reader = BlockReader(store: store, cacheSize: 0, workers: SerialWorkers())
        let range = TimeRange(start: Self.hour, end: Self.day + 1)
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: range)
        let found = try await reader.select(request, memory: .unbounded(), check: {})
        #expect(found.map(\.series.count) == [8, 4])
        #expect(found[1].series.map { $0.labels.value(of: "n") } == ["0", "1", "4", "5"])
    }

    private func request(_ text: String, days: Int64 = dayCount) -> QueryRequest {
        QueryRequest(text, at: Self.hour, to: days * Self.day, step: Self.hour)
    }

    private func querier(cores: Int, _ settings: QueryingSettings = QueryingSettings()) -> Querier {
        Querier(
            settings: settings,
            directory: FixedDirectory(ingesters: [MemoryIngester(data: [:])]),
            store: store,
            workers: Threads(count: cores),
            evaluationWorkers: Threads(count: cores)
        )
    }
}

/// A new thread for each evaluation, which may then wait for its turn.
private struct Threads: WorkerPool, EvaluationWorkers {
    let count: Int

    func run<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) throws -> Value {
        try work()
    }

    func submit(_ work: @escaping @Sendable (_ mayRun: Bool) -> Void) {
        Thread.detachNewThread { work(true) }
    }

    func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        SerialWorkers().forEach(count, body)
    }
}
