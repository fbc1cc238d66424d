import MetricsModel
import PromQL
import QueryFuzzing
import Synchronization
import TestSupport
import Testing

/// Evaluates random queries at random times: each must end with a result or an error.
@Suite struct EvaluatorFuzzTests {
    /// Far more checks for cancellation than any query of limited size makes.
    private static let maximumChecks = 1_000_000

    @Test func `random queries at extreme times end`() throws {
        let settings = FuzzSettings.current(seed: 2)
        var random = SeededGenerator(seed: settings.seed)
        var drawing = DataSetGenerator(random: SeededGenerator(seed: random.next()))
        let data = drawing.dataSet()
        var generator = ExpressionGenerator(
            .everything,
            random: SeededGenerator(seed: random.next())
        )
        let last = LastCase("evaluator")
        var answers = 0
        let total = settings.run("evaluator", cases: 1500) { _ in
            let parameters = Self.parameters(&random)
            let text = generator.query(isInstant: parameters.isInstant).text
            last.record("\(text)\n\(parameters)")
            if Self.evaluate(text, parameters, data) { answers += 1 }
            return true
        }
        #expect(answers * 3 > total, "only \(answers) of \(total) queries have an answer")
    }

    @Test func `every function ends for each extreme number in each argument`() {
        var drawing = DataSetGenerator(random: SeededGenerator(seed: 1))
        let (data, parameters) = (drawing.dataSet(), QueryParameters(time: 600_000))
        let numbers = [
            "9223372036854775808", "9223372036854774784", "1e308", "5e-324", "Inf", "NaN", "0",
        ]
        var answered: Set<Function> = []
        for function in Function.allCases {
            let types = function.signature.argumentTypes
            for extreme in types.indices {
                for number in numbers + numbers.map({ "-" + $0 }) {
                    let arguments = types.indices.map {
                        Self.argument(types[$0], $0 == extreme ? number : "0.5")
                    }
                    if Self.evaluate(
                        "\(function.rawValue)(\(arguments.joined(separator: ", ")))",
                        parameters,
                        data
                    ) {
                        answered.insert(function)
                    }
                }
            }
        }
        #expect(answered.contains(.year) && 10 * answered.count > 8 * Function.allCases.count)
    }

    private static func argument(_ type: ValueType, _ number: String) -> String {
        switch type {
        case .scalar: number
        case .vector: "vector(\(number))"
        case .matrix: "vector(\(number))[3m:1m]"
        case .string: #""a""#
        }
    }

    /// - Returns: Whether there is a result.
    private static func evaluate(
        _ text: String,
        _ parameters: QueryParameters,
        _ data: DataSet
    ) -> Bool {
        let checks = Mutex(0)
        let control = EvaluationControl(stopReason: {
            checks.withLock { count in
                count += 1
                return count < maximumChecks ? nil : .timedOut
            }
        })
        defer {
            let count = checks.withLock { $0 }
            #expect(count < maximumChecks, "\(text), \(parameters)")
        }
        guard let expression = try? Parser.parse(text, features: .all),
            let plan = try? QueryPlan(expression: expression, text: text, parameters: parameters)
        else { return false }
        // The evaluation must be safe both with and without the samples outside of the planned ranges.
        let whole = plan.selectors.map { selector in
            data.series.filter { selector.matchers.allMatch($0.labels) }
        }
        _ = try? Evaluator.evaluate(plan, data: data.data(for: plan), control: control)
        return (try? Evaluator.evaluate(plan, data: whole, control: control)) != nil
    }

    private static func parameters(_ random: inout SeededGenerator) -> QueryParameters {
        var start = Int64.random(in: 550_000...2_900_000, using: &random)
        if Int.random(in: 0..<4, using: &random) == 0 {
            start = times[Int.random(in: 0..<times.count, using: &random)]
        }
        let features: EvaluationFeatures =
            Bool.random(using: &random) ? [] : [.delayedNameRemoval, .typeAndUnitLabels]
        if Bool.random(using: &random) {
            return QueryParameters(time: start, features: features, maxSamples: 200_000)
        }
        let steps: [Int64] = [1, 15_000, 60_000, 31_536_000_000, 1 << 40, .max]
        let step = steps[Int.random(in: 0..<steps.count, using: &random)]
        // The API refuses more than 11 000 steps.
        let count = Int64([0, 1, 7, 40, 11_000][Int.random(in: 0..<5, using: &random)])
        let (length, isTooLong) = step.multipliedReportingOverflow(by: count)
        let (end, isTooLate) = start.addingReportingOverflow(isTooLong ? .max : length)
        return QueryParameters(
            start: start,
            end: isTooLate ? .max : end,
            step: step,
            features: features,
            maxSamples: 200_000
        )
    }

    private static let times: [Int64] = [
        .min, .min + 1, -9_223_372_036_854_775, -1 << 53, -1, 0, 1, 1 << 53,
        9_223_372_036_854_775, .max - 300_001, .max - 1, .max,
    ]
}
