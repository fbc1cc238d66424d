internal import PromQL

/// Durations as scripts write them: `1h30m`.
enum ScriptDuration {
    static let unitLetters = "ywdhms"

    /// Parses a duration in PromQL syntax, or a bare `0`; nil if the text is neither.
    static func milliseconds(_ text: Substring) -> Int64? {
        text == "0" ? 0 : DurationLiteral.milliseconds(String(text))
    }
}
