import QueryFuzzing

/// The differences between Prometheus 3 and the Prometheus 2.42 that answers are compared with.
///
/// Queries and data are chosen so that these differences do not matter:
/// - In 2.42, windows and the lookback include their start: no sample is there.
/// - New features (functions, `limitk`, numbers as durations, quoted names, duration arithmetic, …) are not used.
/// - 2.42 has neither warnings nor infos: they are not compared.
/// - Texts of errors have changed: their types are compared.
/// - `histogram_fraction` accepts only native histograms in 2.42: it is not used.
enum VersionRules {
    /// A known difference, which is not a bug.
    struct Rule: Sendable {
        var name: String
        var fits: @Sendable (QueryTraits, AnswerComparison.Difference, Answer, Answer) -> Bool
    }

    static let rules = [
        // 2.42 first moves the start of a counter's extrapolation to where the counter would be zero, and then
        // compares with 1.1 times the mean distance of samples; 3 does so in the other order. Both agree on
        // counters as the generator makes them, not on gauges and subqueries.
        Rule(name: "zero of a counter before the threshold") { traits, difference, _, _ in
            traits.contains(.rateOfOther)
                && (difference.nature == .values
                    || (traits.contains(.valueCounts) && difference.nature == .labels))
        },
        // The variance of a single NaN or infinite value is 0 in 2.42 and NaN in 3.
        Rule(name: "variance of one value that is not finite") { traits, difference, ours, _ in
            traits.contains(.variance) && difference.nature == .values
                && ours.series.contains { $0.values.contains { $0.isNaN } }
        },
        // 2.42 forgets to drop the name after `atan2`.
        Rule(name: "atan2 keeps the name") { traits, difference, _, _ in
            traits.contains(.arcTangent) && [.labels, .kind].contains(difference.nature)
        },
        // With `@`, 2.42 uses the right window only for the first step, and moves it with later steps, which get other
        // samples or none.
        Rule(name: "predict_linear moves a pinned window") { traits, difference, _, _ in
            traits.contains(.prediction)
                && [.values, .timestamps, .labels].contains(difference.nature)
        },
        // If an element has two partners, 3 fails even if a comparison removes one of them; 2.42 fails only if both
        // stay.
        Rule(name: "second partner of a filtered element") { _, difference, ours, theirs in
            difference.nature == .kind && theirs.message.isEmpty
                && ours.message.contains("many-to-one matching must be explicit")
        },
        // 2.42 appends the label of `count_values` to the list of `by` at each step without sorting it, and then
        // loses other labels of the list.
        Rule(name: "count_values forgets labels") { traits, difference, _, _ in
            traits.contains(.valueCounts) && difference.nature == .labels
        },
        // 3 checks the count of `topk` and `bottomk` only if it selects something; 2.42 fails for any that is out of range.
        Rule(name: "count that selects nothing") { _, difference, ours, theirs in
            difference.nature == .kind && ours.message.isEmpty
                && theirs.message.contains("Scalar value -") && theirs.message.contains("int64")
        },
        // Series that a sign makes equal fail in 2.42; 3 merges them if they share no time.
        Rule(name: "signs merge series") { traits, difference, ours, theirs in
            traits.contains(.negation) && difference.nature == .kind
                && theirs.message.contains("same labelset") && ours.message.isEmpty
        },
    ]

    /// The query with the function names of 2.42.
    static func olderText(_ text: String) -> String {
        text.replacing("double_exponential_smoothing(", with: "holt_winters(")
    }

    /// The name of the rule that a difference matches.
    static func excuse(
        _ difference: AnswerComparison.Difference,
        _ traits: QueryTraits,
        ours: Answer,
        theirs: Answer
    ) -> String? {
        rules.first { $0.fits(traits, difference, ours, theirs) }?.name
    }
}
