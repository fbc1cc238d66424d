import MetricsModel
import TestSupport
import Testing

@testable import PromQL

@Suite struct SortByLabelTests {
    @Test(arguments: Effort.seeds(0..<40 as Range<UInt64>))
    func `elements are in the order of their values, with a missing label first`(
        seed: UInt64
    ) throws {
        var random = SeededGenerator(seed: seed)
        let sets = (0..<30).map { number in
            ["a", "b", "c"].reduce(["__name__": "m", "id": "\(number)"] as Labels) { labels, name in
                labels.setting(name, to: ["", "x9", "x10"][Int.random(in: 0..<3, using: &random)])
            }
        }
        let names = (0..<4).map { _ in ["a", "b", "c", "d"][Int.random(in: 0..<4, using: &random)] }
        let expected = sets.sorted { left, right in
            for name in names {
                let (first, second) = (left.value(of: name) ?? "", right.value(of: name) ?? "")
                if first != second { return NaturalOrder.precedes(first, second) }
            }
            return left < right
        }
        let text = "sort_by_label(m, '\(names.joined(separator: "', '"))')"
        let plan = try QueryPlan(
            expression: try Parser.parse(text, features: .all),
            parameters: QueryParameters(time: 0)
        )
        let data = sets.map { SeriesSamples(labels: $0, timestamps: [0], values: [1]) }
        guard case .vector(let elements) = try Evaluator.evaluate(plan, data: [data]).value else {
            Issue.record("the result is not a vector")
            return
        }
        #expect(elements.map(\.labels) == expected, "\(text)")
    }
}
