import MetricsModel
import PromQL
import Testing

@Suite struct QueryPlanPartTests {
    private func plan(
        _ text: String,
        _ steps: ClosedRange<Int64>,
        step: Int64 = 1000
    ) throws -> QueryPlan {
        try QueryPlan(
            expression: try Parser.parse(
                text,
                features: [.durationExpressions, .experimentalFunctions]
            ),
            text: text,
            parameters: QueryParameters(start: steps.lowerBound, end: steps.upperBound, step: step)
        )
    }

    @Test(arguments: [
        "a", "rate(a[5m] offset 1h) / b @ 100", "max_over_time(a[1h:1m])", "rate(a[step() * 4])",
        "count(a)",
    ])
    func `a part is planned as a query of its steps would be`(text: String) throws {
        let whole = try plan(text, 0...900_000)
        try #require(whole.isDivisible)
        for steps in [Int64(60_000)...120_000, 5000...5000] {
            #expect(try whole.part(steps).selectors == plan(text, steps).selectors)
        }
    }

    @Test(arguments: [
        "a @ start()", "rate(a[5m] @ end())", "sum(max_over_time(a[1h:] @ end()))",
        "rate(a[range()])",
        "a offset (range() / 2)", "max_over_time(a[1h:range() + 1s])", "topk(range(), a)",
        "a * end()",
    ])
    func `a query that refers to its range is not divisible`(text: String) throws {
        #expect(try !plan(text, 0...900_000).isDivisible)
    }

    @Test(arguments: [
        ("count by (job) (a)", [["job"]] as [[String]?]), ("1 + group((a))", [[]]),
        ("count(a) / count(b)", [[], []]),
        ("count(a) + a", [nil]), ("a + count(a)", [nil]), ("sum(a)", [nil]),
        ("count without (job) (a)", [nil]),
        ("count(a > 1)", [nil]), ("max_over_time(count(a)[1h:1m])", [nil]),
    ])
    func `counts are pushed down only if nothing else needs the series`(
        text: String,
        expected: [[String]?]
    ) throws {
        #expect(try plan(text, 5000...5000, step: 0).selectors.map(\.countedBy) == expected)
        #expect(try plan(text, 0...5000).selectors.allSatisfy { $0.countedBy == nil })
    }
}
