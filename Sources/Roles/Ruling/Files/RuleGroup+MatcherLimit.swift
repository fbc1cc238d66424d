internal import MetricsModel
internal import Traffic

extension RuleGroup {
    /// Refuses a group that has a selector with more matchers than an evaluation accepts.
    ///
    /// Parsing does not check this, so that stored groups and rule files with such a selector still load.
    package func checkMatcherCounts() throws(RuleFileError) {
        let quoted = RuleFileReader.quote(name)
        for matchers in objective?.indicator.selectors ?? [] {
            guard let reason = matchers.excessMessage else { continue }
            throw RuleFileError(problems: [
                RuleProblem(place: "objective \(quoted)", reason: reason)
            ])
        }
        for (index, rule) in rules.enumerated() {
            guard let reason = rule.excessMessage else { continue }
            let place = "group \(quoted), rule \(index + 1), \(RuleFileReader.quote(rule.name))"
            throw RuleFileError(problems: [RuleProblem(place: place, reason: reason)])
        }
    }
}
