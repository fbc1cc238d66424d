import MetricsModel
import PromQL
import Synchronization
import Testing

/// Blocks store a shared label value only once, so labels take far more bytes in an evaluation than were fetched.
@Suite struct LabelMemoryTests {
    private final class Source: SeriesSource {
        let count = 1000
        let madeCount = Atomic(0)
        private let value = String(repeating: "x", count: 10_000)

        func labels(at index: Int) -> Labels {
            madeCount.add(1, ordering: .relaxed)
            return Labels([("__name__", "m"), ("le", "1"), ("n", "\(index)"), ("v", value)])
        }

        func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
            Array("m".utf8).withUnsafeBufferPointer(body)
        }

        func hasLabels(in names: LabelNameSet) -> Bool { false }

        func read(_ index: Int, into columns: inout SampleColumns) {
            columns = SampleColumns()
            columns.append(timestamp: 0, value: 1, start: 0)
        }
    }

    @Test(arguments: [
        "m", "m[5m]", "sum without (a) (m)", "count by (n, v) (m)", "topk(1, m)", "sort(m)",
        "m + m",
        "count_values without (a) (\"x\", m)", "max_over_time(m[5m:1m])",
    ])
    func `a query ends before it has made more labels than its limit`(query: String) throws {
        let source = Source()
        try expectRefusal(of: query, source, limit: 1_000_000)
        #expect(source.madeCount.load(ordering: .relaxed) < 150)
    }

    /// The labels of all series take 10 MB, so the operands of each query fit within its limit.
    ///
    /// The results are small or replace their operands, so it is the keys of the groups that exceed the limit.
    @Test(arguments: [
        ("m unless m", 25), ("m > m", 25), ("histogram_quantile(0.5, m)", 15),
        ("count_values by (n, v) (\"x\", m)", 15), ("histogram_quantiles(m, \"q\", 0.5)", 25),
    ])
    func `the keys of groups count beside their elements`(query: String, megabytes: Int) throws {
        try expectRefusal(of: query, Source(), limit: megabytes * 1_000_000)
    }

    private func expectRefusal(of query: String, _ source: Source, limit: Int) throws {
        let plan = try QueryPlan(
            expression: Parser.parse(query, features: .all),
            text: query,
            parameters: QueryParameters(start: 0, end: 0, step: 0)
        )
        let control = EvaluationControl(
            memory: MemoryAccount(name: "limit", limit: limit),
            isCancelled: { false }
        )
        let error = #expect(throws: EvaluationError.self) {
            _ = try Evaluator.evaluate(
                plan,
                sources: plan.selectors.map { _ in source },
                control: control
            )
        }
        guard case .outOfMemory = error else { throw try #require(error) }
    }
}
