import MetricsModel
import Testing

@testable import ClusterInterface

@Suite struct QueryRejectionTests {
    private static let now: Int64 = 1_700_000_000_000
    private static let hour: Int64 = 3_600_000

    /// A range query of the last three hours, from a panel of Grafana.
    private static let query: QueryTraits = {
        var query = QueryTraits()
        query.kind = .range
        query.text = "sum(rate(requests_total[5m]))\n/ 2"
        query.range = TimeRange(start: now - 3 * hour, end: now)
        query.step = 60_000
        query.now = now
        query.userAgent = "Grafana/12.1"
        query.dashboard = "abc"
        query.panel = "7"
        return query
    }()

    private static let cases: [(Bool, @Sendable (inout QueryRule) throws -> Void)] = [
        (false, { _ in }),
        (true, { $0.text = try SearchPattern("rate.*total") }),
        (true, { $0.text = try SearchPattern("^sum") }),
        (false, { $0.text = try SearchPattern("^rate") }),
        (true, { $0.text = try SearchPattern("a|/ 2$") }),
        (true, { $0.text = try SearchPattern("(?i)REQUESTS") }),
        (true, { $0.userAgent = try SearchPattern("Grafana") }),
        (false, { $0.userAgent = try SearchPattern("curl") }),
        (true, { $0.dashboard = "abc" }), (false, { $0.dashboard = "ab" }),
        (true, { ($0.dashboard, $0.panel) = ("abc", "7") }),
        (false, { ($0.dashboard, $0.panel) = ("abc", "8") }),
        (true, { $0.kind = .range }), (false, { $0.kind = .instant }),
        (true, { $0.length.first = 2 * hour }), (false, { $0.length.first = 4 * hour }),
        (false, { $0.length.second = 2 * hour }),
        (true, { $0.step.second = 60_000 }), (false, { $0.step.first = 60_001 }),
        // `ages.first` is the maximum age of the samples that a query reads. This query reads samples that are up to
        // three hours old.
        (true, { $0.ages.first = 4 * hour }), (false, { $0.ages.first = 2 * hour }),
        // `ages.second` is the minimum age. The rule does not match, because the query also reads the last hour.
        (false, { $0.ages.second = hour }),
    ]

    @Test(arguments: cases.indices)
    func `all conditions of a rule have to hold, and a rule without conditions matches nothing`(
        index: Int
    ) throws {
        var rejection = QueryRejection()
        rejection.isEnabled = true
        var rule = QueryRule()
        try Self.cases[index].1(&rule)
        rejection.rules = [rule]
        #expect((rejection.rule(for: Self.query) != nil) == Self.cases[index].0)
    }

    @Test func `the first rule that matches counts, if the rules are on`() throws {
        var rejection = QueryRejection()
        for (dashboard, action) in [
            ("x", QueryRule.Action.reject), ("abc", .slow), ("abc", .reject),
        ] {
            var rule = QueryRule()
            (rule.dashboard, rule.action) = (dashboard, action)
            rejection.rules.append(rule)
        }
        #expect(rejection.rule(for: Self.query) == nil)
        rejection.isEnabled = true
        let found = try #require(rejection.rule(for: Self.query))
        #expect(found.number == 2 && found.rule.action == .slow)
    }

    @Test func `a query without samples has no time range`() {
        var query = Self.query
        query.range = nil
        var rule = QueryRule()
        rule.length.second = 24 * Self.hour
        #expect(!rule.matches(query))
    }

    @Test func `the step is no condition for an instant query`() {
        var query = Self.query
        query.step = nil
        var rule = QueryRule()
        rule.step.second = 1
        #expect(!rule.matches(query))
        rule.panel = "7"
        #expect(rule.matches(query))
    }

    @Test func `a bracket that is missing is not found around the pattern`() {
        #expect(throws: RegularExpressionError.self) { try SearchPattern("a)|(b") }
    }
}
