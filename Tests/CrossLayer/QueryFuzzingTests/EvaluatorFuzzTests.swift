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
        // Samples outside of the planned ranges are removed or not; both must be safe.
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
