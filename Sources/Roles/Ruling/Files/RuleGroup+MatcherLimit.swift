internal import MetricsModel
internal import Traffic

extension RuleGroup {
    /// The most matchers that a selector of a query may have; it equals the limit of `TenantRead` in `Querying`.
    private static let maximumMatcherCount = 1000

    /// Refuses a group that has a selector with more matchers than an evaluation accepts.
    ///
    /// Parsing does not check this, so that stored groups and rule files with such a selector still load.
    package func checkMatcherCounts() throws(RuleFileError) {
        let quoted = RuleFileReader.quote(name)
        for matchers in objective?.indicator.selectors ?? []
        where matchers.count > Self.maximumMatcherCount {
            throw Self.refusal(matcherCount: matchers.count, in: "objective \(quoted)")
        }
        for (index, rule) in rules.enumerated() where rule.matcherCount > Self.maximumMatcherCount {
            let place = "group \(quoted), rule \(index + 1), \(RuleFileReader.quote(rule.name))"
            throw Self.refusal(matcherCount: rule.matcherCount, in: place)
        }
    }

    private static func refusal(matcherCount: Int, in place: String) -> RuleFileError {
        let reason =
            "a selector has \(matcherCount) matchers including the metric name, and may have \(maximumMatcherCount); "
            + "combine them into a regular expression"
        return RuleFileError(problems: [RuleProblem(place: place, reason: reason)])
    }
}
