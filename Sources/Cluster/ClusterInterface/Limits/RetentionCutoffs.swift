package import MetricsModel

/// A ``RetentionPolicy`` at one moment: for each series the cutoff, the time of the oldest sample that is kept.
package struct RetentionCutoffs: Sendable {
    private let rules: [RetentionRule]
    /// The cutoff of each rule, followed by the cutoff for series that match no rule; `Int64.min` keeps everything.
    package let times: [Int64]

    init(rules: [RetentionRule], times: [Int64]) {
        self.rules = rules
        self.times = times
    }

    /// The latest cutoff; all series keep their samples from this time on.
    package var latest: Int64 { times.max() ?? .min }

    /// The index in ``times`` of the rule that decides for a series.
    package func rule(of labels: Labels) -> Int {
        rules.firstIndex { $0.matchers.allMatch(labels) } ?? rules.count
    }

    package func time(of labels: Labels) -> Int64 { times[rule(of: labels)] }

    /// The series whose samples before `end` have all expired.
    package func expired(before end: Int64) -> ExpiredSeries {
        ExpiredSeries(rules: rules, isExpired: times.map { $0 > .min && $0 >= end })
    }

    /// The series whose samples up to and including `time` have all expired.
    package func expired(at time: Int64) -> ExpiredSeries {
        ExpiredSeries(rules: rules, isExpired: times.map { $0 > time })
    }

    /// The parts of a range between the cutoffs, oldest first; the same series are expired throughout each.
    package func spans(of range: TimeRange) -> [TimeRange] { Self.spans(of: range, cutAt: times) }

    package static func spans(of range: TimeRange, cutAt times: [Int64]) -> [TimeRange] {
        guard !range.isEmpty else { return [] }
        let inner = Set(times).filter { range.start < $0 && $0 < range.end }.sorted()
        return zip([range.start] + inner, inner + [range.end]).map(TimeRange.init)
    }

    /// The cutoffs for the series of a selector, without the rules that cannot apply to any of them.
    package func narrowed(to selector: [LabelMatcher]) -> RetentionCutoffs {
        var kept: [Int] = []
        var last = rules.count
        for (index, rule) in rules.enumerated() {
            let outcomes = rule.matchers.map { $0.outcome(forSeriesOf: selector) }
            if outcomes.allSatisfy({ $0 == true }) {
                last = index
                break
            }
            if !outcomes.contains(false) { kept.append(index) }
        }
        return RetentionCutoffs(
            rules: kept.map { rules[$0] },
            times: (kept + [last]).map { times[$0] }
        )
    }

    /// A copy in which the earliest cutoff hides nothing, for a caller that reads no samples before that cutoff anyway.
    var withoutEarliest: RetentionCutoffs {
        let earliest = times.min()
        return RetentionCutoffs(rules: rules, times: times.map { $0 == earliest ? .min : $0 })
    }
}

extension LabelMatcher {
    /// Returns true if this matcher accepts all series of a selector, false if it accepts none, and nil if unknown.
    fileprivate func outcome(forSeriesOf selector: [LabelMatcher]) -> Bool? {
        for other in selector where other.name.hasSameBytes(as: name) {
            if other == self { return true }
            guard let values = other.literals else { continue }
            let passing = values.count { matches($0) }
            if passing == 0 || passing == values.count { return passing > 0 }
        }
        return nil
    }
}
