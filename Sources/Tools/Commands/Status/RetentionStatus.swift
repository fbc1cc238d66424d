internal import BlockInspection

/// The response of `/api/v1/retention`.
struct RetentionStatus: Decodable {
    struct Rule: Decodable {
        var selector: String?
        var period: String

        var cells: [String] { [series, period == "0" ? "for ever" : period] }

        fileprivate var series: String { selector ?? "all other series" }
    }

    struct Pending: Decodable {
        var time: Double
        var isRecorded: Bool
        var earlier: [RetentionStatus]?

        /// Whether no retention was set before the current one, as in a new store.
        var isFirstRetention: Bool {
            earlier?.allSatisfy { $0.period == "0" && $0.rules.isEmpty } ?? false
        }

        enum CodingKeys: String, CodingKey {
            case time = "takes_effect_at"
            case isRecorded = "is_recorded"
            case earlier
        }
    }

    enum CodingKeys: String, CodingKey {
        case period = "retention"
        case rules = "retention_rules"
        case pending
    }

    var period: String
    var rules: [Rule]
    var pending: Pending?

    /// The rules, followed by a default rule for all other series.
    var allRules: [Rule] { rules + [Rule(period: period)] }

    /// Returns a warning for each retention rule that hides samples at or after `start`.
    ///
    /// Times are milliseconds since the Unix epoch.
    func warnings(from start: Int64, now: Int64) -> [String] {
        allRules.compactMap { rule in
            guard let period = TimeText.duration(rule.period), period > 0, start < now - period
            else { return nil }
            return "the retention hides \(rules.isEmpty ? "all series" : rule.series) before "
                + UTCTime.text(now - period)
        }
    }
}
