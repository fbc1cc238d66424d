import MetricsModel
import PromQL
import Synchronization
import Testing

/// Queries whose work or memory is the product of two sizes, although their input and their result are small.
@Suite struct BoundedWorkTests {
    private static let time: Int64 = 3_600_000

    /// One sample with 2,000 buckets, which a subquery repeats at each of its steps.
    private static let histogram: SeriesSamples = {
        let buckets = Histogram.Buckets(
            indexes: Array(0..<2000),
            counts: Array(repeating: 1, count: 2000)
        )
        var samples = SampleColumns()
        samples.histograms.timestamps = [time - 100_000]
        samples.histograms.values = [Histogram(schema: 8, count: 2000, sum: 1, positive: buckets)]
        return SeriesSamples(labels: ["__name__": "h"], samples: samples)
    }()

    /// Evaluates a query on the histogram, and returns how often the evaluation checked whether to stop.
    @discardableResult
    private static func checks(
        in text: String,
        memory: MemoryAccount = .unbounded(),
        stoppingAt limit: Int = .max
    ) throws -> Int {
        let plan = try QueryPlan(
            expression: try Parser.parse(text, features: .all),
            text: text,
            parameters: QueryParameters(time: time)
        )
        let asked = Atomic(0)
        let control = EvaluationControl(
            memory: memory,
            isCancelled: { asked.wrappingAdd(1, ordering: .relaxed).newValue >= limit }
        )
        let data = plan.selectors.map { _ in [histogram] }
        _ = try Evaluator.evaluate(plan, data: data, control: control)
        return asked.load(ordering: .relaxed)
    }

    private static let values = #"count_values("v", vector(time()))"#
    private static let falling =
        #"(vector(-time()) or label_replace(vector(-time()), "a", "b", "", ""))"#

    /// Each `expression` has one operation that does millions of units of work; `plain` lacks that operation.
    @Test(arguments: [
        (#"label_replace(\#(values), "v", "", "", "")"#, "vector(time())", "2500s:1s"),
        (
            #"histogram_quantile(0.5, count_values("le", vector(time())))"#, "vector(time())",
            "2000s:1s"
        ),
        ("\(values) * on() group_left \(values)", "\(values) and on() \(values)", "600s:1s"),
        ("rate(\(falling)[2s:1ms])", "delta(\(falling)[2s:1ms])", "2s:1ms"),
        ("vector(time()\(String(repeating: " + time()", count: 9)))", "vector(time())", "9s:1s"),
        ("histogram_stddev(h)", "timestamp(h)", "3s:1ms"),
        ("histogram_quantile(0.5, h)", "timestamp(h)", "3s:1ms"),
        ("histogram_count(-h)", "timestamp(h)", "2s:1ms"),
        ("timestamp(sum(h))", "timestamp(h)", "2s:1ms"),
        ("count(h + h)", "count(timestamp(h) + timestamp(h))", "2s:1ms"),
        (#"count_values("v", h)"#, #"count_values("v", timestamp(h))"#, "50ms:1ms"),
    ])
    func `an operation checks whether to stop in proportion to its work`(
        expression: String,
        plain: String,
        steps: String
    ) throws {
        let usual = try Self.checks(in: "count(count_over_time((\(plain))[\(steps)]))")
        let text = "count(count_over_time((\(expression))[\(steps)]))"
        #expect(try Self.checks(in: text) >= usual + 7)
    }

    /// The complete result would take 1.4 GB, and the query must fail long before it has computed that much.
    @Test(arguments: ["h * 2", "-h", "h + h", "sum(h)", "avg(h)"])
    func `new histograms are charged while they are computed`(expression: String) throws {
        let memory = MemoryAccount(name: "query", limit: 100 << 20)
        let error = #expect(throws: EvaluationError.self) {
            let text = "last_over_time((\(expression))[90s:1ms])"
            try Self.checks(in: text, memory: memory, stoppingAt: 60)
        }
        guard case .outOfMemory = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(memory.current == 0)
    }

    /// Each of 2,000 results is merged from two samples that lie 2,000 steps apart.
    @Test func `the steps between merged series are charged before the result is`() throws {
        let pairs = #"""
            label_replace(count_values("v", vector((time() + 400) % 2000 + (time() > bool 1600) / 2)),
              "v", "$1", "v", "([0-9]+).*")
            """#
        let memory = MemoryAccount(name: "query", limit: 8 << 20)
        let error = #expect(throws: EvaluationError.self) {
            try Self.checks(in: "last_over_time((\(pairs))[4000s:1s])", memory: memory)
        }
        // The result takes 32 MB. If it were built before the charge, the error would report that size.
        guard case .outOfMemory(let shortage) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(shortage.needed < 9 << 20)
    }
}
