import ClusterInterface
import MetricsModel
import PromQL
import Testing

@testable import Querying

@Suite struct MetricUseTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")

    private func selector(_ text: String) throws -> [LabelMatcher] {
        try Parser.parseSelector(text).matchers
    }

    @Test func `names and patterns count, and selectors for any metric do not`() throws {
        let use = MetricUse(since: 10)
        let selectors = [
            (20, "up"), (30, "{__name__=~\"up|down\"}"), (40, "{__name__=~\"node_.*\"}"),
            (50, "{__name__!=\"\", job=\"x\"}"), (50, "{job=\"x\"}"), (50, "{__name__!~\"go_.*\"}"),
        ]
        for (time, text) in selectors {
            use.record([try selector(text)], of: [a], at: Int64(time))
        }
        use.record([try selector("other")], of: [b], at: 60)
        let names = ["up", "node_load", "go_info"]
        #expect(
            use.uses(of: [a], names, check: {})
                == MetricUses(since: 10, times: ["up": 30, "down": 30, "node_load": 40])
        )
        #expect(use.uses(of: [a, b], [], check: {}).times == ["up": 30, "down": 30, "other": 60])
    }

    @Test func `the oldest uses are forgotten, and the answer says since when it is complete`()
        throws
    {
        var use = MetricUse(since: 0, maximumSize: 20 * 132)
        for time in 1...100 as ClosedRange<Int64> {
            use.record([try selector("m\(time)")], of: [a], at: time)
        }
        let names = use.uses(of: [a], [], check: {})
        #expect((10...20).contains(names.times.count) && names.times["m100"] == 100)
        #expect(names.times.values.min() == names.since + 1)
        use = MetricUse(since: 0, maximumSize: 90 << 10)
        for time in 101...200 as ClosedRange<Int64> {
            use.record([try selector("{__name__=~\"m\(time).+\"}")], of: [a], at: time)
        }
        let all = use.uses(of: [a], (101...200).map { "m\($0)x" }, check: {})
        #expect(all.since > 180 && all.times["m200x"] == 200 && all.times["m150x"] == nil)
    }

    @Test func `long names of one tenant take no room from another`() throws {
        let use = MetricUse(since: 0, maximumSize: 1 << 20)
        use.record([try selector("up")], of: [b], at: 1)
        for time in 2...20 as ClosedRange<Int64> {
            let name = "m\(time)" + String(repeating: "x", count: 300_000)
            use.record([[LabelMatcher(name: "__name__", equals: name)]], of: [a], at: time)
        }
        #expect(use.uses(of: [a], [], check: {}).times.count <= 3)
        #expect(use.uses(of: [b], [], check: {}) == MetricUses(since: 0, times: ["up": 1]))
    }

    @Test func `queries of an overview do not count`() async throws {
        let querier = Querier(FixedDirectory(ingesters: [MemoryIngester()])) { $0.now = { 7000 } }
        var overview = QueryOrigin()
        overview.isOverview = true
        try await QueryOrigin.$current.withValue(overview) {
            _ = try await querier.query(QueryRequest("seen", at: 1000))
        }
        _ = try await querier.query(QueryRequest("sum(rate(used[1m])) / other", at: 1000))
        let uses = try await querier.metricUses(of: TenantSet(.anonymous), [])
        #expect(uses == MetricUses(since: 7000, times: ["used": 7000, "other": 7000]))
    }
}
