import QueryFuzzing

/// The differences between Engram, which follows Prometheus 3, and the Prometheus 2.42 that it is compared with.
///
/// Queries and data are chosen so that these differences do not matter:
/// - In 2.42, windows and the lookback include their start time, so no sample is placed at such a time.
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
        // When it extrapolates a counter, 2.42 first limits the start to the time at which the counter would be zero.
        // It then applies the threshold of 1.1 times the mean sample interval. Prometheus 3 takes these steps in the
        // opposite order. The results agree for the generated counters, but not for gauges and subqueries. After a
        // comparison or `count_values`, labels and timestamps can differ as well as values.
        Rule(name: "zero of a counter before the threshold") { traits, difference, _, _ in
            traits.contains(.rateOfOther) && difference.isInPoints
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
        // With `@`, the window should be the same at every step. 2.42 uses the right window only for the first step and
        // then moves it, so later steps see other samples or none.
        Rule(name: "a pinned window moves") { traits, difference, ours, _ in
            traits.contains(.pinnedWindow)
                && (difference.isInPoints || ours.message.contains("factor. Expected"))
        },
        // The compensated sums of a regression turn an infinite value into NaN in 2.42; 3 keeps it.
        Rule(name: "regression of an infinite value") { traits, difference, _, _ in
            guard traits.contains(.regression), let values = difference.values else { return false }
            return values.ours.isInfinite && values.theirs.isNaN
        },
        // If the range of a subquery over a constant contains no evaluation time, 2.42 returns a point after that
        // range; 3 returns nothing.
        Rule(name: "subquery without a step") { traits, _, ours, theirs in
            traits.contains(.sparseSubquery) && ours.kind == .matrix && ours.series.isEmpty
                && theirs.kind == .matrix && theirs.series.allSatisfy { $0.values.count == 1 }
        },
        // 2.42 fails for a query that is only a string in parentheses; 3 returns the string.
        Rule(name: "string in parentheses") { _, _, ours, theirs in
            guard case .string = ours.kind else { return false }
            return theirs.message.contains("StepInvariantExpr")
        },
        // If an element matches two elements of the other operand, Prometheus 3 fails even if the comparison filters
        // out one of the two pairs. 2.42 fails only if both pairs pass the comparison.
        Rule(name: "second partner of a filtered element") { _, difference, ours, theirs in
            difference.nature == .kind && theirs.message.isEmpty
                && ours.message.contains("many-to-one matching must be explicit")
        },
        // 2.42 fails for any `k` of `topk` or `bottomk` that does not fit into int64. Prometheus 3 skips that check if
        // `k` is below 1 at all steps, because nothing is selected then.
        Rule(name: "count that selects nothing") { _, difference, ours, theirs in
            difference.nature == .kind && ours.message.isEmpty
                && theirs.message.contains("Scalar value -") && theirs.message.contains("int64")
        },
        // Negation drops the metric name, which can leave two series with the same labels. 2.42 then fails; 3 merges
        // the series if they share no timestamp.
        Rule(name: "signs merge series") { traits, difference, ours, theirs in
            traits.contains(.negation) && difference.nature == .kind
                && theirs.message.contains("same labelset") && ours.message.isEmpty
        },
        // In `timestamp`, Prometheus 2.42 and 3.14 both ignore the offset of a selector that has `@`. Engram applies
        // that offset.
        Rule(name: "timestamp ignores the offset") { traits, difference, _, _ in
            traits.contains(.shiftedTimestamp) && difference.isInPoints
        },
        // Both 2.42 and 3.14 read a selector with `@` at the wrong time in a nested subquery with an offset. This
        // happens if the inner and the outer subquery have the same first step.
        Rule(name: "nested subquery shifts a pinned selector") { traits, difference, _, _ in
            traits.contains(.nestedShift) && difference.isInPoints
        },
        // On x86-64, Go's `exp` overflows for results of 2 ^ 1023.5 and above, although a float64 can still hold them.
        // `sinh` and `cosh` are about half of `exp`, so they overflow from 2 ^ 1022.5, which is the bound below.
        Rule(name: "exp overflows early") { traits, difference, _, _ in
            guard traits.contains(.mathLibrary), let values = difference.values else {
                return false
            }
            return values.ours.magnitude >= 0x1p1022 * 2.0.squareRoot()
                && values.theirs == values.ours * .infinity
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
