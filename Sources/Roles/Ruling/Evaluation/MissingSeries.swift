/// A period in which the query of a rule has found no series at all.
///
/// Likely causes are a misspelled name, or a source of metrics that no longer exists.
struct MissingSeries: Sendable, Equatable, Codable {
    /// How long series must be missing before this is reported, in milliseconds.
    static let patience: Int64 = 86_400_000

    /// The first evaluation time of the period, in milliseconds since the Unix epoch; `until` is the last.
    var since: Int64
    var until: Int64
    var isReported = false

    var isLong: Bool { until - since >= Self.patience }
}

extension RuleState {
    /// The time since which the query has found no series; nil unless that has lasted for at least a day.
    package var noSeriesSince: Int64? {
        missingSeries.flatMap { $0.isLong ? $0.since : nil }
    }

    /// Records the outcome of a query.
    ///
    /// - Parameter isMissing: Whether the result was empty and the query read no samples.
    mutating func note(missingSeries isMissing: Bool, at slot: Int64) {
        if isMissing {
            missingSeries = missingSeries ?? MissingSeries(since: slot, until: slot)
            missingSeries?.until = slot
        } else {
            missingSeries = nil
        }
    }
}

extension GroupState {
    /// Returns the names of rules whose queries have found no series for a day, and marks them as reported.
    package mutating func takeRulesWithoutSeries() -> [String] {
        var names: [String] = []
        for index in rules.indices where rules[index].noSeriesSince != nil {
            guard rules[index].missingSeries?.isReported == false else { continue }
            rules[index].missingSeries?.isReported = true
            names.append(rules[index].name)
        }
        return names
    }
}
