package import MetricsModel

/// The cutoffs of a ``RetentionPolicy`` at one moment; a series' cutoff is the time before which its samples have
/// expired.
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

    /// The index in ``times`` of the first rule that matches a series; the last index if no rule matches.
    package func rule(of labels: Labels) -> Int {
        rules.firstIndex { $0.matchers.allMatch(labels) } ?? rules.count
    }

    package func time(of labels: Labels) -> Int64 { times[rule(of: labels)] }

    /// The series for which the cutoff is at or after `end`, so that all their samples before `end` have expired.
    package func expired(before end: Int64) -> ExpiredSeries {
        ExpiredSeries(rules: rules, isExpired: times.map { $0 > .min && $0 >= end })
    }

    /// The series for which the cutoff is after `time`, so that all their samples up to and including `time` have
    /// expired.
    package func expired(at time: Int64) -> ExpiredSeries {
        ExpiredSeries(rules: rules, isExpired: times.map { $0 > time })
    }

    /// Splits a time range at the cutoffs, oldest part first, so that the set of expired series is constant within each
    /// part.
    package func spans(of range: TimeRange) -> [TimeRange] { Self.spans(of: range, cutAt: times) }

    package static func spans(of range: TimeRange, cutAt times: [Int64]) -> [TimeRange] {
        guard !range.isEmpty else { return [] }
        let inner = Set(times).filter { range.start < $0 && $0 < range.end }.sorted()
        return zip([range.start] + inner, inner + [range.end]).map(TimeRange.init)
    }

    /// Returns a copy for the series that match `selector`, which omits the rules that cannot apply to any of these
    /// series.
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

    /// A copy in which the earliest cutoff is replaced by `Int64.min`, so that it hides no samples.
    ///
    /// It is meant for a caller that reads no samples before that cutoff anyway.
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
