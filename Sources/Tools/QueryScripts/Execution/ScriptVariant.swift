internal import PromQL

/// One way to run an `eval`.
///
/// All variants must give the same result.
struct ScriptVariant {
    /// The name of the variant in reports.
    var name: String
    var query: ScriptQuery
    /// The time in milliseconds of the step that is compared with the expected result; nil unless in range mode.
    ///
    /// Range mode runs an instant query as a range query with three steps.
    var comparedTime: Int64?

    var isInRangeMode: Bool { comparedTime != nil }

    /// The distance of the steps in range mode, in milliseconds.
    private static let rangeStep: Int64 = 60_000

    /// Returns the variants in which to run an `eval`.
    ///
    /// An instant query runs in its original form, and as copies that are pinned with `@` and run at other times. Each
    /// of these also runs in range mode (see ``comparedTime``). Variants that the query does not allow are omitted. A
    /// range query runs only in its original form.
    ///
    /// - Parameter expression: The parsed query. If it is nil, only the original query is returned.
    static func all(of evaluation: ScriptEvaluation, _ expression: Expression?) -> [ScriptVariant] {
        let time: Int64
        switch evaluation.time {
        case .range(let start, let end, let step):
            let query = ScriptQuery(text: evaluation.query, start: start, end: end, step: step)
            return [ScriptVariant(name: "range query", query: query)]
        case .instant(let itsTime): time = itsTime
        }
        let original = ScriptVariant(
            name: "instant query",
            query: ScriptQuery(text: evaluation.query, start: time, end: time, step: 0)
        )
        guard let expression else { return [original] }
        let variants = [original] + pinned(evaluation, expression, at: time)
        guard allowsRangeMode(evaluation) else { return variants }
        return variants + variants.map(\.inRangeMode)
    }

    private static func pinned(
        _ evaluation: ScriptEvaluation,
        _ expression: Expression,
        at time: Int64
    ) -> [ScriptVariant] {
        guard expression.allowsPinning, !usesTimesOfQuery(evaluation.query) else { return [] }
        let times = time == 0 ? [-1000, 0, 1000] : [-10 * time, 0, time / 5, time, 10 * time]
        let pinned = expression.pinned(at: time)
        return times.map { other in
            ScriptVariant(
                name: "instant query at \(other) with @ on all selectors",
                query: ScriptQuery(
                    text: evaluation.query,
                    expression: pinned,
                    start: other,
                    end: other,
                    step: 0
                )
            )
        }
    }

    private static func allowsRangeMode(_ evaluation: ScriptEvaluation) -> Bool {
        !evaluation.isOrdered && evaluation.expectedString == nil
            && evaluation.rangeVectorTimes == nil && !usesTimesOfQuery(evaluation.query)
    }

    private static func usesTimesOfQuery(_ query: String) -> Bool {
        ["start()", "end()", "range()", "step()"].contains { query.contains($0) }
    }

    private var inRangeMode: ScriptVariant {
        var variant = self
        variant.name += " in range mode"
        variant.comparedTime = query.start
        variant.query.start = query.start - Self.rangeStep
        variant.query.end = query.start + Self.rangeStep
        variant.query.step = Self.rangeStep
        return variant
    }
}
