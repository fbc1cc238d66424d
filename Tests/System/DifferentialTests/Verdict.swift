import QueryFuzzing

/// Whether two answers to a query are equal.
enum Verdict {
    case same
    /// They differ as the rule with this name allows.
    case excused(String)
    case defect(String)

    init(_ timed: TimedQuery, ours: Answer, theirs: Answer) {
        let comparison = AnswerComparison(timed.tree)
        guard let difference = comparison.difference(ours, theirs) else {
            self = .same
            return
        }
        let rule = VersionRules.excuse(
            difference,
            timed.tree.traits,
            ours: ours,
            theirs: theirs
        )
        self = rule.map { .excused($0) } ?? .defect(difference.text)
    }
}
