/// Updates the expected results in the scripts of Prometheus 3.14 where Engram follows a later version.
///
/// Only single values are replaced, so the other series of a case are still checked.
enum SupersededResults {
    private static let changes: [String: [Change]] = [
        // An unchanged start timestamp is not a reset (pull request 19454 of Prometheus).
        "start_timestamps.test": [
            Change(series: #"{type="st_after_t"}"#, old: "6", new: "5"),
            Change(
                series: #"{type="st_after_t_extrapolate_both"}"#,
                old: "6.333333333333333",
                new: "5"
            ),
            Change(
                series: #"{type="st_after_t_extrapolate_both_limit_range"}"#,
                old: "6",
                new: "2"
            ),
        ]
    ]

    /// The text of a script with the later results; line numbers do not change.
    static func updated(_ text: String, name: String) -> String {
        guard let changes = Self.changes[name] else { return text }
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        return lines.map { line -> String in
            let words: [String] = line.split(whereSeparator: \.isWhitespace).map { String($0) }
            guard let change = changes.first(where: { words == [$0.series, $0.old] }) else {
                return String(line)
            }
            return "  \(change.series) \(change.new)"
        }.joined(separator: "\n")
    }

    private struct Change: Sendable {
        let series: String
        let old: String
        let new: String
    }
}
